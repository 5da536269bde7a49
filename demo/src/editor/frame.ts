// Runs in an editor's iframe, which stands in for a tab.
import '#site'; // on a static host, this redirects the sockets to the stand-in
import { join } from '@doyen/core/tabs';
import type { Draft } from './draft.ts';
import { Editor } from './editor.ts';

declare global {
  /** The page calls this once the frame has loaded. */
  var openEditor: (user: string, draft: Draft, onChange: () => void) => Promise<Editor>;
}

globalThis.openEditor = async (user, draft, onChange) => {
  const node = await join({ cluster: `editors/${user}` });
  return new Editor(node, user, draft, onChange);
};
