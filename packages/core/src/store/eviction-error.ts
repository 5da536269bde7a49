/** The browser removed a journal that was in use. Unlike a deletion, no page asked for that. */
export class EvictionError extends Error {
  constructor() {
    super('the browser has cleared the storage');
  }
}
