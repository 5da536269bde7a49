import { joinRoom, secretFromUrl } from '@doyen/room';
import { definition } from './definition.ts';
import { type Options, type Point, type Positions, sample } from './model.ts';

// The history entry survives a reload, is not part of the link, and works where storage is blocked.
const setUnseeded = (secret: string | null) =>
  history.replaceState({ ...history.state, unseeded: secret }, '');

/** Reads the link's secret, or creates the link of a new board. Call it once, as the page loads. */
export function boardSecret() {
  const isNew = !new URLSearchParams(location.hash.slice(1)).get('room');
  if (isNew) setUnseeded(secretFromUrl());
  return secretFromUrl();
}

export async function joinBoard(options: Options, name: string) {
  const presence = { name, cursor: null as Point | null, drag: {} as Positions };
  const board = await joinRoom({ ...options, ...definition, presence });
  if (history.state?.unseeded === options.secret) {
    await board.actions.seed(sample);
    setUnseeded(null);
  }
  return board;
}
