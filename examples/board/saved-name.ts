export const loadName = () => withStorage((storage) => storage.getItem('board-name'));

export const saveName = (name: string) =>
  withStorage((storage) => storage.setItem('board-name', name));

function withStorage<Result>(use: (storage: Storage) => Result): Result | null {
  try {
    return use(sessionStorage);
  } catch {
    // Where storage is blocked or full, the board still works, and a reload picks another name.
    return null;
  }
}
