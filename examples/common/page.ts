// DOM code that the examples' pages have in common.

interface Status {
  readonly status: string;
  readonly isLeader: boolean;
  readonly error: Error | undefined;
}

/** Stands in for the id of the signed-in user. */
export const user = 'ada';

export function element<Type extends HTMLElement>(selector: string): Type {
  const found = document.querySelector<Type>(selector);
  if (!found) throw new Error(`The page has no ${selector}.`);
  return found;
}

export function showStatus({ status, isLeader, error }: Status): void {
  const role = isLeader ? 'This tab is the leader.' : 'Another tab is the leader.';
  const line = element('#status');
  line.textContent = error?.message ?? (status === 'ready' ? role : 'Connecting…');
  Object.assign(line.dataset, { status, leader: isLeader });
}

/** Offers to log in while a resource has stopped, and reopens it afterward. */
export function showLogin(resource: {
  subscribe(listener: (status: Status) => void): unknown;
  reopen(): void;
}): void {
  const button = element('#login');
  resource.subscribe(({ status }) => {
    button.hidden = status !== 'error';
  });
  button.onclick = () =>
    attempt(async () => {
      await fetch('/api/login', { method: 'POST' });
      resource.reopen();
    });
}

export function listItem(textContent: string): HTMLLIElement {
  return Object.assign(document.createElement('li'), { textContent });
}

/** Keeps the items that are already correct, because rebuilding a long list is slow. */
export function showList(texts: string[]): void {
  const list = element('#list');
  const items = [...list.children];
  const firstStale = items.findIndex((item, index) => item.textContent !== texts[index]);
  const keptCount = firstStale === -1 ? items.length : firstStale;

  for (const item of items.slice(keptCount)) item.remove();
  for (const text of texts.slice(keptCount)) list.append(listItem(text));
}

/** A real application would refetch instead. */
export function showGap(): void {
  element('#error').textContent = 'This tab may have missed some messages.';
}

/** Runs an action and shows its error, if any. */
export function attempt(action: () => Promise<unknown>): void {
  element('#error').textContent = '';
  action().catch((error: Error) => {
    element('#error').textContent = error.message;
  });
}
