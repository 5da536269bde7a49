// Faults that a page inflicts on itself, because no driver can time them from outside.

let shouldHang = false;

export const faults = {
  /** The tab then never replaces a hung leader: it waits for the locks that it would steal. */
  bePatient(): void {
    const { locks } = navigator;
    locks.request = new Proxy(locks.request, {
      apply: (request, _, [name, options, ...rest]) =>
        Reflect.apply(request, locks, [name, options.steal ? {} : options, ...rest]),
    });
  },

  /** Whatever waits this long for something that does not come then waits forever. */
  dropTimersOver(maxMs: number): void {
    globalThis.setTimeout = new Proxy(setTimeout, {
      apply: (set, _, [run, ms, ...rest]) => (ms > maxMs ? 0 : set(run, ms, ...rest)),
    });
  },

  /** No later write reaches the disk, as if the tab had crashed just before each. */
  loseWrites(): void {
    const { prototype } = IDBDatabase;
    prototype.transaction = new Proxy(prototype.transaction, {
      apply(begin, database, args) {
        const transaction: IDBTransaction = Reflect.apply(begin, database, args);
        if (transaction.mode !== 'readwrite') return transaction;
        transaction.commit = () => undefined;
        queueMicrotask(() => transaction.abort());
        return transaction;
      },
    });
  },

  /** Blocks inside each transaction, before any of its results, until the server replies. */
  hangInTransactions(): void {
    shouldHang = true;
    const { prototype } = IDBDatabase;
    prototype.transaction = new Proxy(prototype.transaction, {
      apply(begin, database, args) {
        if (shouldHang) queueMicrotask(hang);
        return Reflect.apply(begin, database, args);
      },
    });
  },

  stopHanging(): void {
    shouldHang = false;
  },
};

function hang(): void {
  const request = new XMLHttpRequest();
  request.open('GET', '/hang', false);
  request.send();
}
