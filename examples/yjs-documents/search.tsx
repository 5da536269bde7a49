import { type ReactNode, useState } from 'react';
import { readTexts, type Texts } from './texts.ts';

type Entry = [name: string, title: string];

interface Props {
  user: string;
  entries: Entry[];
  children: (entry: Entry) => ReactNode;
}

/** Lists the notes that match a query, and exports all of them. Both work offline. */
export function Search({ user, entries, children: row }: Props) {
  const [query, setQuery] = useState('');
  const [texts, setTexts] = useState<Texts>();
  const [state, setState] = useState('');

  async function update() {
    setState('Reading your notes…');
    const next = await readTexts(user, texts).catch(console.error);
    setState(next ? '' : 'Cannot read your notes.');
    if (next) setTexts(next);
    return next;
  }

  async function save() {
    const all = await update();
    if (!all) return;
    const parts = entries.map(
      ([name, title]) => `# ${title}\n\n${all.get(name)?.text ?? '(Not available here)'}\n\n`,
    );
    const href = URL.createObjectURL(new Blob(parts));
    Object.assign(document.createElement('a'), { href, download: 'notes.txt' }).click();
    URL.revokeObjectURL(href);
  }

  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  const found = entries.filter(([name, title]) =>
    words.every((word) => `${title} ${texts?.get(name)?.text ?? ''}`.toLowerCase().includes(word)),
  );
  const missing = entries.filter(([name]) => !texts?.has(name)).length;
  const summary = `${found.length} found.${missing ? ` ${missing} searched by title only.` : ''}`;

  return (
    <>
      <search>
        <input
          type="search"
          aria-label="Search"
          placeholder="Search"
          onFocus={update}
          onChange={({ target }) => setQuery(target.value)}
        />
        <button type="button" onClick={save}>
          Export
        </button>
      </search>
      <p role="status">{state || (words.length > 0 && summary)}</p>
      <ul>{found.map(row)}</ul>
    </>
  );
}
