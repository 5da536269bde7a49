import * as v from 'valibot';
import { name } from './signal.ts';

const introduction = v.pipe(v.string(), v.parseJson(), v.object({ id: name, instance: name }));

/** The identity that a node publishes as its signaling `meta`. */
export type Introduction = Readonly<v.InferOutput<typeof introduction>>;

export function parseIntroduction(meta: string): Introduction | undefined {
  const result = v.safeParse(introduction, meta);
  return result.success ? result.output : undefined;
}
