import '#site'; // on a static host, this redirects the sockets to the stand-in
import { mount } from '../../examples/react-flow/main.tsx';
import { socketUrl } from './address.ts';
import { byId, html } from './view/element.ts';
import { explain } from './view/explain.ts';

const props = {
  secret: new URLSearchParams(location.hash.slice(1)).get('room') ?? '',
  signaling: socketUrl(new URL(location.href), 'v1'),
  name: 'Leo',
  isFrame: true,
};
mount(byId('board'), props, (error) =>
  byId('board').replaceChildren(html('p', { class: 'card notice', role: 'alert' }, explain(error))),
);
