/** Removes the password, query and fragment from every URL in a text that may be logged. */
export function redactUrls(text: string): string {
  return text.replace(/\S+/g, (word) => {
    const slash = word.indexOf('/');
    if (slash < 0) return word;
    const rest = word.slice(slash).replace(/[?#].*/, '');
    return word.slice(0, slash) + rest.replace(/^\/\/[^/]*@/, '//');
  });
}
