import { useDocument } from '@doyen/react';
import { useEffect, useState } from 'react';
import { notesOf, refresh } from './notes.ts';

/** The list is a document too, so it can be read and added to offline. */
export function useTitles(user: string) {
  const list = useDocument(notesOf(user), 'list')?.doc;
  const titles = list?.getMap<string>('titles');
  const [entries, setEntries] = useState<[name: string, title: string][]>([]);

  useEffect(() => {
    if (!list || !titles) return;
    const show = () => setEntries([...titles].sort(([, a], [, b]) => a.localeCompare(b)));
    list.on('update', show);
    show();

    const poll = () => refresh(user, titles).catch(console.warn); // offline, the last list stays
    const timer = setInterval(poll, 30_000);
    addEventListener('online', poll);
    void poll();

    return () => {
      list.off('update', show);
      setEntries([]); // or the next user would see them for a moment
      clearInterval(timer);
      removeEventListener('online', poll);
    };
  }, [user, list, titles]);

  return { titles, entries: titles ? entries : [] };
}
