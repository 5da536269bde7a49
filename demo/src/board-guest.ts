import '#site'; // on a static host, this redirects the sockets to the stand-in
import { mount } from '../../examples/react-flow/main.tsx';
import { socketUrl } from './address.ts';
import { byId } from './view/element.ts';

mount(byId('board'), {
  secret: new URLSearchParams(location.hash.slice(1)).get('room') ?? '',
  signaling: socketUrl(new URL(location.href), 'v1'),
  name: 'Leo',
});
