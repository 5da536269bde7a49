import { sharedDocuments } from '@doyen/yjs';
import { WebsocketProvider } from 'y-websocket';

export const notesOf = sharedDocuments('notes', ({ user }) => (name, doc) => {
  const options = { params: { user }, disableBc: true }; // this runs in one of the user's tabs
  const room = [user, name].map(encodeURIComponent).join('/'); // each user has their own names
  return new WebsocketProvider('wss://example.com', room, doc, options);
});
