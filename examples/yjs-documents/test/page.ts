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

/** Adds a note without content, as the app did before it marked new ones. */
function listNote(name: string) {
  const { doc } = notesOf('Ada').open('list');
  doc.getMap('titles').set(name, name);
  doc.destroy();
}

/** Edits a note as a later release would, or leaves what two deletions in a list merge into. */
async function addUnknown(name: string) {
  const { doc } = notesOf('Ada').open(name);
  const content = doc.getXmlFragment('default');
  while (!String(content).includes('Milk')) await new Promise((done) => doc.once('update', done));

  const paragraph = content.get(0) as Y.XmlElement;
  const text = paragraph.get(0) as Y.XmlText;
  doc.transact(() => {
    if (name === 'block') paragraph.push([new Y.XmlElement('future')]);
    if (name === 'mark') text.format(0, 2, { future: {} });
    if (name === 'attribute') paragraph.setAttribute('future', 'yes');
    if (name === 'invalid') content.push([new Y.XmlElement('bulletList')]);
    text.insert(4, '!');
  });
  doc.destroy();
}

Object.assign(globalThis, {
  app: { addUnknown, importOldCopies, isAdmitted, listNote, notesOf, writeOldCopy },
});

const main = document.querySelector('main') as HTMLElement;
if (main.hasChildNodes()) {
  hydrateRoot(main, createElement(StrictMode, null, createElement(App, { user: 'Ada' })));
} else {
  void import('../main.tsx');
}
