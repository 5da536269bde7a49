import '../stand-in/network.ts';
import { startStandIn } from '../stand-in/start.ts';
import { html } from '../view/element.ts';
import type { Site } from './site.ts';

/** The pages on a static host, where a worker stands in for their servers. */
export const site: Site = {
  start: () => startStandIn().catch(showFailure),
  remedy: 'Reload the page.',
};

/** Without a server, the members would never meet, and each would claim to be the leader. */
function showFailure(error: Error): never {
  const notice = html(
    'main',
    { class: 'card failure' },
    html('h2', {}, 'This demo cannot start here'),
    html('p', { role: 'alert' }, error.message),
    html(
      'p',
      {},
      'You can also run ',
      html('code', {}, 'npm start'),
      ' in a clone of the repository.',
    ),
  );
  document.querySelector('main')?.replaceWith(notice);
  for (const part of document.querySelectorAll('.stand-in, #another-tab, footer')) part.remove();

  throw error;
}
