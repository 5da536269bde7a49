// Reads and writes the site's IndexedDB directly. As in the samples, `{ $hex }` stands for bytes,
// and `{ $number }` for a number that JSON lacks.

export interface Database {
  readonly name: string;
  readonly version: number;
  /** The rows of each object store. */
  readonly stores: Record<string, [key: unknown, value: unknown][]>;
}

export const databases = {
  /** Returns the databases whose names start with `prefix`. */
  async dump(prefix = ''): Promise<Database[]> {
    const names = (await indexedDB.databases()).map(({ name = '' }) => name).sort();
    return Promise.all(names.filter((name) => name.startsWith(prefix)).map(dumpOne));
  },

  /** Whether any row of any database contains a word. It assumes nothing about their layout. */
  async isOnDisk(word: string): Promise<boolean> {
    const text = JSON.stringify(await databases.dump());
    return text.includes(word) || text.includes(new TextEncoder().encode(word).toHex());
  },

  /** Creates a database, or upgrades it with more object stores. */
  async restore({ name, version, stores }: Database): Promise<void> {
    const request = indexedDB.open(name, version);
    request.onupgradeneeded = () => {
      for (const [table, rows] of Object.entries(stores)) {
        const store = request.result.createObjectStore(table);
        for (const [key, value] of rows)
          store.put(fromSample(value), fromSample(key) as IDBValidKey);
      }
    };
    (await resultOf(request)).close();
  },
};

async function dumpOne(name: string): Promise<Database> {
  const request = indexedDB.open(name);
  // It may have been deleted since it was listed, and must not be created again.
  request.onupgradeneeded = () => request.transaction?.abort();
  const database = await resultOf(request).catch((error: DOMException) => {
    if (error.name !== 'AbortError') throw error;
  });
  if (!database) return { name, version: 0, stores: {} };

  const stores: Database['stores'] = {};
  for (const table of database.objectStoreNames) {
    const store = database.transaction(table).objectStore(table);
    const [keys, values] = await Promise.all([
      resultOf(store.getAllKeys()),
      resultOf(store.getAll()),
    ]);
    stores[table] = keys.map((key, at) => [toSample(key), toSample(values[at])]);
  }
  database.close();
  return { name, version: database.version, stores };
}

function resultOf<Result>(request: IDBRequest<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = (event) => {
      // Firefox would also report it as uncaught.
      event.preventDefault();
      reject(request.error);
    };
  });
}

function toSample(value: unknown): unknown {
  const replace = (_key: string, part: unknown) => {
    if (part instanceof Uint8Array) return { $hex: part.toHex() };
    return part === Infinity ? { $number: 'Infinity' } : part;
  };
  return JSON.parse(JSON.stringify(value ?? null, replace));
}

function fromSample(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value), (_key, part) => {
    if (part?.$hex !== undefined) return Uint8Array.fromHex(part.$hex);
    return part?.$number === undefined ? part : Number(part.$number);
  });
}
