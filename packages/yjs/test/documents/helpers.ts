import * as Y from 'yjs';
import type { OpenDocument } from '../../src/index.ts';
import { runAs } from '../virtual-platform.ts';
import type { Page, SimulatedBrowser } from './simulated-browser.ts';

export const numbered = (count: number) => Array.from({ length: count }, (_, index) => `d${index}`);

export const listOf = (names: string[], version = 1) =>
  Object.fromEntries(names.map((name) => [name, version]));

/** Collects every status that a page shows for a document. */
export function statusesOf(page: Page, name: string): Set<string> {
  const seen = new Set<string>();
  page.notes.subscribe(({ statusOf }) => seen.add(statusOf(name)));
  return seen;
}

export function setPhoto(page: Page, { doc }: OpenDocument, bytes: number): void {
  runAs(page.id, () => doc.getMap('files').set('photo', new Uint8Array(bytes)));
}

export const hasPhoto = (doc: Y.Doc): boolean => doc.getMap('files').has('photo');

/** A document as the disk has it. */
export function storedCopy({ disk }: SimulatedBrowser, name: string): Y.Doc {
  const doc = new Y.Doc();
  for (const { key, value } of [...disk.rows('copies'), ...disk.rows('edits')]) {
    if (key[0] === name) Y.applyUpdate(doc, value);
  }
  return doc;
}

export const storedText = (browser: SimulatedBrowser, name: string): string =>
  storedCopy(browser, name).getText().toString();
