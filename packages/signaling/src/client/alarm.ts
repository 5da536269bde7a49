/**
 * A timer that is in time in hidden pages too. Browsers fire the timers of a hidden page once a second
 * at most, and chained ones once a minute, but those of a worker when they are due. So a hidden page
 * sets its alarms in a worker as well, if it may have one.
 *
 * @internal Shared with `@doyen/webrtc`.
 */
export class Alarm {
  readonly #ring: () => void;
  readonly #dueMs: number;
  readonly #timer: ReturnType<typeof setTimeout>;
  readonly #number = ++count;

  constructor(ring: () => void, delayMs: number) {
    this.#ring = ring;
    this.#dueMs = performance.now() + delayMs;
    this.#timer = setTimeout(() => this.ring(), delayMs);
    if (typeof document === 'undefined') return;
    alarms.set(this.#number, this);
    // For a page that already listens this changes nothing.
    document.addEventListener('visibilitychange', visibilityChanged);
    if (document.hidden) this.setInWorker();
  }

  setInWorker(): void {
    worker ??= hire();
    worker?.postMessage([this.#number, this.#dueMs - performance.now()]);
  }

  ring(): void {
    this.cancel();
    this.#ring();
  }

  cancel(): void {
    clearTimeout(this.#timer);
    alarms.delete(this.#number);
  }
}

/** The alarms of this page, by the numbers that its worker knows. */
const alarms = new Map<number, Alarm>();
let count = 0;
/** Runs only while the page is hidden. */
let worker: Worker | null = null;
let isForbidden = false;

function visibilityChanged(): void {
  if (document.hidden) {
    for (const alarm of alarms.values()) alarm.setInWorker();
  } else {
    worker?.terminate();
    worker = null;
  }
}

/** `null` when the page may have none. It does not ask again: the browser would write an error each time. */
function hire(): Worker | null {
  if (isForbidden) return null;
  try {
    const url = URL.createObjectURL(new Blob([SCRIPT], { type: 'text/javascript' }));
    const hired = new Worker(url);
    URL.revokeObjectURL(url);
    hired.onmessage = ({ data }) => alarms.get(data)?.ring();
    hired.onerror = forbid;
    return hired;
  } catch {
    return forbid();
  }
}

function forbid(): null {
  isForbidden = true;
  return null;
}

const SCRIPT = 'onmessage = ({ data: [id, ms] }) => setTimeout(() => postMessage(id), ms)';
