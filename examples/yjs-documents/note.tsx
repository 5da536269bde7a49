import { useDocument } from '@doyen/react';
import { useEffect, useState } from 'react';
import { Editor } from './editor.tsx';
import { notesOf } from './notes.ts';

interface Props {
  user: string;
  name: string;
  isReadOnly?: boolean;
}

/** An editor could fill a note that has not arrived with defaults, which would then stay in it. */
export function Note({ user, name, isReadOnly = false }: Props) {
  const notes = notesOf(user);
  const note = useDocument(notes, name);
  const [arrived, setArrived] = useState<typeof note>(null);

  useEffect(() => {
    if (!note) return;
    const check = () => {
      const { status, statusOf } = notes.getSnapshot();
      const hasCopy = status === 'ready' && ['synced', 'connecting'].includes(statusOf(name));
      if (hasCopy || note.doc.store.clients.size > 0) setArrived(note);
    };
    note.doc.once('update', check);
    return notes.subscribe(check);
  }, [notes, name, note]);

  if (!note) return null;
  if (note !== arrived) return <p>This note is not on this device yet.</p>;
  return <Editor note={note} user={user} isReadOnly={isReadOnly} />;
}
