import type { DocumentsSnapshot } from '@doyen/yjs';
import { useEffect, useState } from 'react';
import type * as Y from 'yjs';
import { Confirm } from './confirm.tsx';
import { logIn } from './login.ts';
import { copyNote, discardEdits, notesOf } from './notes.ts';
import { textOf } from './texts.ts';

interface Props {
  user: string;
  titles: Y.Map<string>;
  onKeep: (name: string) => void;
}

/** Offers a way on for each reason that the server gives. */
export function Refusals({ snapshot, ...props }: Props & { snapshot: DocumentsSnapshot }) {
  const { refused, refusalOf, notUploaded } = snapshot;
  const reasons = refused.map((name) => refusalOf(name)?.reason);
  const stranded = notUploaded.filter((name) => {
    const { kind, reason } = refusalOf(name) ?? {};
    return kind === 'read-only' || reason === 'deleted' || reason === 'forbidden';
  });

  return (
    <div role="alert">
      {reasons.includes('outdated') && <p>Reload the page to sync again. Your edits are kept.</p>}
      {reasons.includes('logged-out') && <ExpiredLogin user={props.user} />}
      {stranded.map((name) => (
        <StrandedEdits key={name} name={name} {...props} />
      ))}
    </div>
  );
}

function ExpiredLogin({ user }: { user: string }) {
  const [hasFailed, setHasFailed] = useState(false);
  function enter() {
    setHasFailed(false);
    logIn(user).then(notesOf(user).reopen, () => setHasFailed(true));
  }

  return (
    <section>
      <p>{hasFailed ? 'Cannot log in now.' : 'You are logged out.'} Your edits are kept.</p>
      <button type="button" onClick={enter}>
        Log in again
      </button>
    </section>
  );
}

function StrandedEdits({ user, titles, name, onKeep }: Props & { name: string }) {
  const [firstWords, setFirstWords] = useState('');
  const [isAsking, setAsking] = useState(false);
  const [hasFailed, setHasFailed] = useState(false);
  const [newName] = useState(() => crypto.randomUUID()); // a second click makes no second note
  const fail = () => setHasFailed(true);

  // The title of a deleted note is gone from the list.
  useEffect(() => {
    const show = (doc?: Y.Doc) => doc && setFirstWords(textOf(doc.getXmlFragment('default')));
    notesOf(user).read(name).then(show, console.error);
  }, [user, name]);
  const title = titles.get(name) ?? (/.{1,40}/u.exec(firstWords.trim())?.[0] || 'Untitled');

  async function keep() {
    await copyNote(user, name, newName);
    titles.set(newName, `${title} (kept)`);
    onKeep(newName);
    await discardEdits(user, titles, name);
  }

  function discard() {
    setAsking(false);
    discardEdits(user, titles, name).catch(fail);
  }

  return (
    <section>
      <p>
        “{title}” {titles.has(name) ? 'cannot be edited' : 'is gone'}, so your last edits are only
        on this device. {hasFailed && 'That has failed. Try again.'}
      </p>
      <button type="button" onClick={() => keep().catch(fail)}>
        Keep as a new note
      </button>
      <button type="button" onClick={() => setAsking(true)}>
        Discard edits
      </button>
      {isAsking && (
        <Confirm action="Discard" onConfirm={discard} onCancel={() => setAsking(false)}>
          Discard your edits to “{title}”?
        </Confirm>
      )}
    </section>
  );
}
