import { sharedSocket } from '@doyen/yjs';
import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';

const { contender, url, documents } = Object.fromEntries(new URLSearchParams(location.search));
const websocketProvider = new HocuspocusProviderWebsocket({
  url,
  WebSocketPolyfill:
    contender === 'shared' ? sharedSocket('hocuspocus', { user: null }) : WebSocket,
});
const providers = Array.from(
  { length: Number(documents) },
  (_, index) =>
    new HocuspocusProvider({
      websocketProvider,
      name: `document-${index}`,
      sessionAwareness: true,
    }),
);
for (const provider of providers) provider.attach();
const text = providers[0].document.getText('text');

globalThis.page = {
  get isSynced() {
    return providers.every((provider) => provider.synced);
  },
  /** The length of the first document, or `null` while it has unconfirmed edits. */
  get savedLength() {
    return providers[0].hasUnsyncedChanges ? null : text.length;
  },
  /** Appends `count` characters, each in an update of its own. */
  type(count) {
    for (let typed = 0; typed < count; typed += 1) text.insert(text.length, 'x');
  },
};
