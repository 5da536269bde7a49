import { DoyenError } from '../base/error.ts';
import { formatValue, isName } from '../base/validation.ts';
import { clusterOf, type Definition } from './definition.ts';
import { Resource } from './resource.ts';

/** Every name that has been defined. */
export const registry = new Map<string, Family>();

/** The resources of one name, by key. */
export class Family {
  readonly definition: Definition;
  /** Weak, so that unused keys cost nothing. An open resource is kept alive by its node. */
  readonly #resources = new Map<unknown, WeakRef<Resource>>();
  readonly #collected = new FinalizationRegistry((key) => {
    if (!this.#resources.get(key)?.deref()) this.#resources.delete(key);
  });
  #callSite: string;

  constructor(definition: Definition, callSite: string) {
    this.definition = definition;
    this.#callSite = callSite;
  }

  get resources(): Resource[] {
    return [...this.#resources.values()].flatMap((resource) => resource.deref() ?? []);
  }

  /** An invalid key yields a resource in the `error` status, so that rendering does not throw. */
  resource(key: unknown): Resource {
    const id = typeof key === 'string' ? key : undefined;
    let resource = this.#resources.get(id)?.deref();
    if (!resource) {
      resource = new Resource(this.definition, id ?? '', this.#checkKey(id));
      this.#resources.set(id, new WeakRef(resource));
      this.#collected.register(resource, id);
    }
    return resource;
  }

  /** Replaces the definition, and returns whether that looks like a mistake rather than a hot reload. */
  redefine(definition: Definition, callSite: string): boolean {
    const { factory, version } = this.definition;
    const isSame = definition.factory === factory && definition.version === version;
    const isConflict = !isSame && !isHotReload(this.#callSite, callSite);
    this.#callSite = callSite;
    Object.assign(this.definition, definition);
    if (!isSame) for (const resource of this.resources) resource.reload();
    return isConflict;
  }

  #checkKey(key: string | undefined): DoyenError | undefined {
    const { name } = this.definition;
    if (key !== undefined && isName(clusterOf(name, key))) return undefined;
    const problem =
      key === undefined
        ? 'the key is missing or is not a string. Call the keyed resource with one, as in resource(user.id).'
        : `the name and the key ${formatValue(key)} exceed 121 bytes together. Use a shorter key, such as an id or a hash.`;
    return new DoyenError('invalid-key', `shared(${formatValue(name)}): ${problem}`);
  }
}

/** Vite loads an edited module under the same path with another query string. */
function isHotReload(before: string, after: string): boolean {
  const [old, current] = [before, after].map((frame) =>
    /(\w+:\/\/[^?]*?)(\?.*)?:\d+:\d+/.exec(frame),
  );
  return old?.[1] === current?.[1] && old?.[2] !== current?.[2];
}
