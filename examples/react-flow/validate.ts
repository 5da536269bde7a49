// A damaged item in storage would crash every visit, or put its damage on everyone's board.
import { toPoint } from './presence.ts';

type Check = (value: unknown) => boolean;

const isString: Check = (value) => typeof value === 'string';
const isObject: Check = (value) => typeof value === 'object' && value !== null;
const isPoint: Check = (value) => toPoint(value) !== null;

function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
}

function each(check: Check): Check {
  return (value) => isObject(value) && Object.values(Object(value)).every(check);
}

function shape(fields: Record<string, Check>): Check {
  return (value) => Object.entries(fields).every(([name, check]) => check(Object(value)[name]));
}

const areCards = each(shape({ title: isString, position: isPoint }));
const EDGE = { source: isString, target: isString };

export const isContent: Check = shape({ cards: areCards, edges: each(shape(EDGE)) });

/** The inputs that a notice reads, by the name of their action. */
const INPUTS = new Map<unknown, Check>([
  [
    'rename',
    shape({ id: isString, title: isString, was: optional(isString), position: optional(isPoint) }),
  ],
  ['move', each(isPoint)],
  ['connect', shape({ ...EDGE, seen: optional(areCards) })],
  ['remove', (input) => (Array.isArray(input) ? input.every(isString) : isContent(input))],
]);

export function isRefusedCall(call: unknown): boolean {
  const { name, input, error } = Object(call);
  return isString(error?.message) && (INPUTS.get(name)?.(input) ?? true);
}
