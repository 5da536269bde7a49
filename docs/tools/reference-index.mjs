import path from 'node:path';

const INTRODUCTION = `# API reference

Most apps start with one function: [\`join()\`](#elect-a-leader) elects a leader, [\`shared()\`](#share-across-tabs) shares a
resource across tabs, and [\`joinRoom()\`](#build-a-room) builds a room. For other needs, see
[Choosing an API](../../guide/introduction.md#choosing-an-api).`;

/** The main functions of each use, as `entry point/name`. The site's build checks their links. */
const USES = [
  {
    title: 'Elect a leader',
    guide: 'leader-election',
    tasks: {
      'Elect one of the open tabs': 'core/tabs/join',
      'Elect one of several devices or processes': 'core/join',
      'Connect devices over WebRTC': 'webrtc/webrtc',
      'Require a majority vote': 'core/quorum',
      'Run a job on the leader, in React': 'react/useLead',
    },
    types: ['core/Leadership', 'core/DoyenNode'],
  },
  {
    title: 'Share across tabs',
    guide: 'shared',
    tasks: {
      'Open one socket or database for all tabs': 'core/shared/shared',
      'Run it in a worker': 'core/shared/inWorker',
      'Use it in React': 'react/useShared',
    },
    types: ['core/shared/Shared', 'core/shared/SharedContext'],
  },
  {
    title: 'Build a room',
    guide: 'rooms',
    tasks: {
      'Share one state among devices': 'room/joinRoom',
      "Make the page's link the invitation": 'room/secretFromUrl',
      'Keep the room on a Node server': 'room/node/createRoomServer',
      'Keep the room on Cloudflare': 'room/cloudflare/durableRoom',
      'Use it in React': 'react/room/useRoom',
    },
    types: ['room/Room', 'room/RoomOptions', 'room/Presence'],
  },
];

/**
 * Returns the reference's first page, which is organized by task.
 *
 * @param {string} modules TypeDoc's first page, whose table of entry points is kept at the end.
 */
export function referenceIndex(modules) {
  const table = modules.slice(modules.indexOf('|'));
  const entryPoints = `::: details All entry points\n${table}\n:::\n`;
  return [INTRODUCTION, ...USES.map(section), entryPoints].join('\n\n');
}

function section({ title, guide, tasks, types }) {
  const rows = Object.entries(tasks).map(
    ([task, id]) =>
      `| ${task} | ${link(id, 'functions', '()')} from \`@doyen/${path.dirname(id)}\` |`,
  );
  const links = types.map((id) => link(id, 'interfaces')).join(', ');
  return [
    `## ${title}`,
    ['| To | Use |', '|---|---|', ...rows].join('\n'),
    `Main types: ${links}. For examples, see [the guide](../../guide/${guide}.md).`,
  ].join('\n\n');
}

function link(id, folder, suffix = '') {
  const { dir, name } = path.parse(id);
  return `[\`${name}${suffix}\`](${dir}/${folder}/${name}.md)`;
}
