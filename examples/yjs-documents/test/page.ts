// Runs the app, and lets the tests play the app's previous release and a modified client.
import { HocuspocusProvider } from '@hocuspocus/provider';
import { createElement, StrictMode } from 'react';
import { hydrateRoot } from 'react-dom/client';
import { IndexeddbPersistence, storeState } from 'y-indexeddb';
import * as Y from 'yjs';
import { App } from '../app.tsx';
import { importOldCopies } from '../import.ts';
import { getToken } from '../login.ts';
import { notesOf } from '../notes.ts';

async function writeOldCopy(database: string, text: string) {
  const old = await new IndexeddbPersistence(database, new Y.Doc()).whenSynced;
  const paragraph = new Y.XmlElement('paragraph');
  paragraph.push([new Y.XmlText(text)]);
  old.doc.getXmlFragment('default').push([paragraph]);
  await storeState(old);
  await old.destroy();
}

/** Resolves with whether the server admits this browser's login to a document. */
function isAdmitted(user: string, name: string) {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const provider = new HocuspocusProvider({
    url: `ws://${location.host}/sync?user=${user}`,
    name,
    token: getToken,
    onAuthenticated: () => resolve(true),
    onAuthenticationFailed: () => resolve(false),
  });
  return promise.finally(() => provider.destroy());
}

Object.assign(globalThis, { app: { importOldCopies, isAdmitted, notesOf, writeOldCopy } });

const main = document.querySelector('main') as HTMLElement;
if (main.hasChildNodes()) {
  hydrateRoot(main, createElement(StrictMode, null, createElement(App, { user: 'Ada' })));
} else {
  void import('../main.tsx');
}
