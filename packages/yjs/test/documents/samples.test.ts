import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

it.each([
  'README.md',
  'packages/yjs/README.md',
  'packages/yjs/src/documents/shared-documents.ts',
  'examples/yjs-documents/y-websocket.ts',
])('the sample in %s gives each user their own documents on the server', (file) => {
  const text = readFileSync(new URL(`../../../../${file}`, import.meta.url), 'utf8');
  const [call] = /sharedDocuments\('notes'.*?^\}?\);/ms.exec(text.replaceAll(/^ \* /gm, '')) ?? [];

  // A stock server names a document by the path of its socket.
  class WebsocketProvider {
    constructor(server: string, room: string) {
      this.path = new URL(`${server}/${room}`).pathname;
    }
  }
  const run = new Function('sharedDocuments', 'WebsocketProvider', 'url', `return ${call}`);
  const factory = run((_name, given) => given, WebsocketProvider, 'wss://server');

  const documents = [
    ['ada', 'groceries'],
    ['bob', 'groceries'],
    ['a/b', 'c'],
    ['a', 'b/c'],
  ];
  const paths = documents.map(([user, name]) => factory({ user })(name).path);
  expect(new Set(paths).size).toBe(documents.length);
});
