import type { DefaultTheme } from 'vitepress';

export const search: DefaultTheme.LocalSearchOptions = {
  detailedView: false,
  _render(source, env, md) {
    if (!env.relativePath.startsWith('reference/api/')) return md.render(source, env);
    // Index names and descriptions, without the signatures and headings that every page repeats.
    const prose = source.replace(/^```[\s\S]*?^```|^\|.*/gm, '');
    // A name would otherwise have a result for each entry point that re-exports it.
    const declared = prose.replace(/^### .*\n\nRe-exports .*/gm, '');
    return md.render(declared, env).replace(/<h([24-6])\b.*?<\/h\1>/g, '');
  },
  miniSearch: {
    searchOptions: {
      combineWith: 'AND',
      // Every term must match, so drop filler words, and split "nextjs" like "Next.js".
      processTerm: (term: string) =>
        /^(a|an|the|how|do|does|i|to|my|why|what)$/i.test(term)
          ? null
          : term.toLowerCase().replace('nextjs', 'next js').split(' '),
      // Serialized for the browser, so it cannot refer to anything outside itself.
      boostDocument: (id: string, term: string) => {
        if (/\/(internals|unexported)\//.test(id)) return 0.05;
        // Someone who types "joinRoom" wants its page, but "quorum" is also a word in the guides.
        if (/\/functions\/(\w+[A-Z]\w*)\.html/.exec(id)?.[1]?.toLowerCase() === term) return 1;
        if (id.includes('/reference/api/')) return 0.15;
        return id.includes('/reference/') ? 0.4 : 1;
      },
    },
  },
};
