/** Whether a user's editors are offline. Any tab may lead, so all tabs share one switch. */
export class OfflineSwitch {
  readonly #key: string;
  readonly #onChange: () => void;
  #isOffline: boolean;

  /** @throws DOMException `SecurityError` if the browser blocks storage. */
  constructor(user: string, onChange: () => void) {
    this.#key = `doyen-demo/offline/${user}`;
    this.#onChange = onChange;
    this.#isOffline = localStorage.getItem(this.#key) !== null;
    addEventListener('storage', () => this.#read());
  }

  get isOffline(): boolean {
    return this.#isOffline;
  }

  toggle(): void {
    if (this.#isOffline) localStorage.removeItem(this.#key);
    else localStorage.setItem(this.#key, '');
    this.#read();
  }

  #read(): void {
    const isOffline = localStorage.getItem(this.#key) !== null;
    if (isOffline === this.#isOffline) return;

    this.#isOffline = isOffline;
    this.#onChange();
  }
}
