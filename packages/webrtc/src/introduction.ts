import { parseJson, read } from '@doyen/signaling/schema';
import * as v from 'valibot';
import { name } from './signal.ts';

const introduction = v.object({ id: name, instance: name });

/** The identity that a node publishes as its signaling `meta`. */
export type Introduction = Readonly<v.InferOutput<typeof introduction>>;

export function parseIntroduction(meta: string): Introduction | undefined {
  return read(introduction, parseJson(meta));
}
