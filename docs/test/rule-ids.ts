/** Matches an id such as Q6d, but not a quoted string, such as the seat 'A1' in a sample. */
const RULE_ID = /(?<!['"`])\b[A-Z]\d{1,2}[a-z]?\b/g;

/** Returns the specification's rule ids that a page's reader would see, each with its page. */
export function visibleRuleIds(page: string, markdown: string): string[] {
  const visible = markdown.replace(/<!--.*?-->/gs, '');
  return (visible.match(RULE_ID) ?? []).map((id) => `${page}: ${id}`);
}
