import { useActionState } from 'react';
import type * as Y from 'yjs';
import { request } from './notes.ts';

interface Share {
  name: string;
  title: string;
  role: string | null;
  version: string | null;
}

/** Adds other users' notes to the server's answer. Their roles go in the list, for offline use. */
export function addShares(
  titles: Y.Map<string>,
  answer: { versions: Record<string, string>; deleted: string[]; shared: Share[] },
) {
  const roles = titles.doc?.getMap('roles');
  for (const { name, title, role, version } of answer.shared) {
    if (role && version) {
      answer.versions[name] = version;
      if (titles.get(name) !== title) titles.set(name, title);
      if (roles?.get(name) !== role) roles?.set(name, role);
    } else {
      answer.deleted.push(name);
    }
  }
  return answer;
}

export const isOwn = (name: string) => !name.includes('/');
export const isViewer = (titles: Y.Map<string>, name: string) =>
  !isOwn(name) && titles.doc?.getMap('roles').get(name) !== 'editor';

export function ShareForm({ user, name, title }: { user: string; name: string; title: unknown }) {
  const [result, submit] = useActionState(async (_: string, form: FormData) => {
    const query = { name, title, guest: String(form.get('guest')).trim(), role: form.get('role') };
    const saved = request(user, 'PUT', '/api/shares', query);
    return saved.then(() => 'Saved.').catch(() => 'Not saved. Check the name and the connection.');
  }, '');

  return (
    <form action={submit}>
      <input name="guest" aria-label="Share with" placeholder="Share with" required />
      <select name="role" aria-label="Role">
        <option value="editor">Can edit</option>
        <option value="viewer">Can view</option>
        <option value="none">No access</option>
      </select>
      <button type="submit">Share</button>
      <output>{result}</output>
    </form>
  );
}
