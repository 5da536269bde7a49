import * as Y from 'yjs';
import { hocuspocusProvider } from '../../../src/hocuspocus.ts';

// The imports and placeholders of the guide's snippet. Each tab keeps its own token.
Object.assign(globalThis, {
  hocuspocusProvider,
  Y,
  userId: 'user',
  getToken: async () => sessionStorage.getItem('token') ?? 'none',
  loginDialog: document.body.appendChild(document.createElement('dialog')),
  app: {},
});
