import * as Y from 'yjs';
import { countPlatform } from '../../../../../test-support/in-page/baseline.ts';
import { hocuspocusProvider } from '../../../src/hocuspocus.ts';
import { doyenProvider } from '../../../src/index.ts';

/** Makes opening a database throw, until the returned function is called. */
function breakStorage(): () => void {
  const { open } = IDBFactory.prototype;
  IDBFactory.prototype.open = () => {
    throw new DOMException('The disk is gone.', 'UnknownError');
  };
  return () => Object.assign(IDBFactory.prototype, { open });
}

const url = location.origin.replace('http', 'ws');
const app = { Y, doyenProvider, hocuspocusProvider, url, countPlatform, breakStorage };
export type App = typeof app;

Object.assign(globalThis, { app });
