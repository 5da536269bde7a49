import { player } from '../poker/player.ts';

const KEY = `board-name/${player ?? ''}`;

export const loadName = () => withStorage((storage) => storage.getItem(KEY));

export const saveName = (name: string) => withStorage((storage) => storage.setItem(KEY, name));

export function withStorage<Result>(use: (storage: Storage) => Result): Result | null {
  try {
    return use(sessionStorage);
  } catch {
    // Where storage is blocked or full, the board still works, and a reload picks another name.
    return null;
  }
}
