import { checkValue, hasMethods, isBrowser, type Rule } from '@doyen/core/internal';
import type { Awareness } from 'y-protocols/awareness';
import type * as Y from 'yjs';

/**
 * Keeps an editor working when one of its document's listeners or observers throws. Otherwise, one
 * error can stop the document's events or disable the editor's binding, and later typing is lost.
 *
 * The error goes to `reportError()` in a browser, and to `console.error` elsewhere. The remaining
 * listeners still run, and the code that made the edit continues. This covers earlier and later
 * listeners, nested types and subdocuments. Calling it again does nothing.
 *
 * `doyenProvider()` calls this itself. Call it for a document that has any other provider.
 *
 * @param doc - The document to guard, for the rest of its life.
 * @param awareness - The provider's awareness, whose listeners also run inside an editor's updates.
 * @throws TypeError if an argument is invalid.
 * @example
 * const provider = new WebsocketProvider(url, 'notes', doc, { WebSocketPolyfill });
 * guardListeners(doc, provider.awareness);
 */
export function guardListeners(doc: Y.Doc, awareness?: Awareness | null): void {
  checkValue('doc', doc, DOC, 'guardListeners()');
  if (awareness != null) {
    checkValue('awareness', awareness, AWARENESS, 'guardListeners()');
    awareness.emit = emitToEach;
  }

  // Wrapping `on()` instead would miss the listeners that are already there.
  doc.emit = emitFromDocument;
  for (const subdoc of doc.subdocs) guardListeners(subdoc);
}

/** Runs `act`, and returns what it and any guarded listeners have thrown, without reporting it. */
export function collectErrors(act: () => void): unknown[] {
  const outer = report;
  const errors: unknown[] = [];
  report = (error) => void errors.push(error);
  callGuarded(act);
  report = outer;
  return errors;
}

/** Avoids `instanceof`, because an application may accidentally bundle two copies of Yjs. */
export const DOC: Rule = {
  expected: 'a Y.Doc',
  isMet: (value) => hasMethods(value, 'getText', 'transact'),
};

const AWARENESS: Rule = {
  expected: "a provider's awareness",
  isMet: (value) => hasMethods(value, 'getStates'),
};

// The code below uses fields that Yjs 13 declares, but does not document. It has no public way to
// reach a listener that somebody else has added.

type Listener = (...values: never[]) => unknown;

interface SharedType {
  readonly _eH: { l: Listener[] };
  readonly _dEH: { l: Listener[] };
  readonly parent: SharedType | null;
}

function emitFromDocument(this: Y.Doc, name: string, values: unknown[]): void {
  if (name === 'subdocs') {
    for (const subdoc of (values[0] as { added: Set<Y.Doc> }).added) guardListeners(subdoc);
  }

  emitToEach.call(this, name, values);

  if (name === 'beforeObserverCalls') {
    for (const type of (values[0] as Y.Transaction).changed.keys()) guardObservers(type);
  }
}

function emitToEach(this: Y.Doc | Awareness, name: string, values: unknown[]): void {
  // As in lib0, a listener that is added meanwhile does not get this event.
  for (const listener of [...(this._observers.get(name) ?? [])]) callGuarded(listener, values);
}

/** Guards the observers that a change to this type is about to call. */
function guardObservers(changed: SharedType): void {
  for (let type: SharedType | null = changed; type; type = type.parent) {
    for (const handler of [type._eH, type._dEH]) {
      if (!('isGuarded' in handler.l)) handler.l = guardedList(handler.l);
    }
  }
}

/**
 * Returns a replacement for a type's list of observers. Yjs calls its entries by index, and changes
 * it only with `push()` in `observe()`, and with `filter()` in `unobserve()`.
 */
function guardedList(observers: Listener[]): Listener[] {
  const guard = (observer: Listener): Listener => {
    return (...values) => callGuarded(observer, values);
  };
  const list = observers.map(guard);

  return Object.assign(list, {
    isGuarded: true,
    push(observer: Listener): number {
      list[observers.length] = guard(observer);
      return observers.push(observer);
    },
    filter: (isKept: (observer: Listener) => boolean) => guardedList(observers.filter(isKept)),
  });
}

/**
 * Calls the application's code, and reports what it throws. The core's `callListener()` rethrows in
 * a microtask instead, which `collectErrors()` could not catch, and which would end a server.
 */
export function callGuarded(listener: Listener, values: unknown[] = []): void {
  try {
    listener(...(values as never[]));
  } catch (error) {
    report(error);
  }
}

export const reportThrown = (error: unknown): void => report(error);

/** Replaced only while `collectErrors()` runs. */
let report = (error: unknown): void => {
  // On a server, an uncaught error would end the process.
  if (isBrowser() && typeof reportError === 'function') reportError(error);
  else console.error(error);
};
