import { nameIn, socketUrl } from '../address.ts';

/** Settings read from the editor's URL. All endpoints are on the page's host. */
export interface EditorAddress {
  /** Separate from the picture's cluster, whose leader would not have the document open. */
  readonly cluster: string;
  /** The document name: the URL fragment, or `demo` by default. */
  readonly room: string;
  readonly signaling: string;
  /**
   * The y-websocket server. Members share a socket only if their URLs match, so with a host name
   * here, a phone on the LAN address could not share with a laptop on localhost.
   */
  readonly sync: string;
  /** The endpoint that reports the document's socket count. */
  readonly counts: string;
}

export function readEditorAddress(url: URL): EditorAddress {
  const room = nameIn(url);
  return {
    cluster: `text of ${room}`,
    room,
    signaling: socketUrl(url, 'v1'),
    sync: '/sync',
    counts: `${url.origin}/sync/${room}`,
  };
}
