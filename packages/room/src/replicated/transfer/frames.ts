// A frame is a line of JSON followed by raw bytes. Other packets are JSON without a line break.

import * as v from 'valibot';
import { concat } from '../base.ts';
import { TRANSFER_KINDS, type TransferKind } from '../protocol/messages.ts';
import { hasUnknownType } from '../protocol/unknown-parts.ts';
import { decodeUtf8, encodeUtf8 } from './utf8.ts';

/** A piece of a large message. Without bytes, it only asks for an acknowledgment. */
export interface Part {
  readonly type: 'part';
  readonly kind: TransferKind;
  /** Each member numbers its transfers from 1. */
  readonly id: number;
  /** Increases whenever the sender goes back, so that it can ignore reports of the same gap. */
  readonly round: number;
  readonly offset: number;
  readonly total: number;
  /** Present if the message is packed: the transfers that it refers to. See {@link Source}. */
  readonly sources?: readonly number[];
}

export interface Acknowledgment {
  readonly type: 'part-ack';
  readonly kind: TransferKind;
  readonly id: number;
  readonly round: number;
  /** How many leading bytes have arrived. */
  readonly received: number;
  /** `gap`: an earlier part was lost. `source`: the recipient lacks one of the `sources`. */
  readonly problem?: 'gap' | 'source';
}

export type Header = Part | Acknowledgment;
export type Frame = Header & { readonly bytes: Uint8Array };

/** An earlier transfer that both members remember. */
export interface Source {
  /** The transfer's id, which is negative if this member received it. */
  readonly key: number;
  readonly bytes: Uint8Array;
}

export function encodeFrame(state: string, header: Header, bytes?: Uint8Array): Uint8Array {
  return concat([encodeUtf8(`${JSON.stringify([state, header])}\n`), bytes ?? NO_BYTES]);
}

export const isFrame = (data: Uint8Array): boolean =>
  data.subarray(0, HEADER_BYTES).includes(LINE_FEED);

/** Returns `null` for a later release's type of frame. @throws if the frame is malformed. */
export function decodeFrame(data: Uint8Array): readonly [state: string, frame: Frame] | null {
  const end = data.indexOf(LINE_FEED);
  const json: unknown = JSON.parse(decodeUtf8(data.subarray(0, end)));
  const [state, content] = v.parse(lineSchema, json, { abortEarly: true });
  if (hasUnknownType(headerSchema, content)) return null;

  const header = v.parse(headerSchema, content, { abortEarly: true });
  return [state, { ...(header as Header), bytes: data.slice(end + 1) }];
}

/** Fits the largest snapshot together with the largest delta. */
export const MAX_TRANSFER_BYTES = 16 * 1024 * 1024;
/** Only the last part may be shorter, which bounds the number of parts. */
export const MIN_PART_BYTES = 2 * 1024;
/** How many earlier transfers two members remember. */
export const MAX_SOURCES = 8;

const HEADER_BYTES = 2048;
const LINE_FEED = 10;
const NO_BYTES = new Uint8Array(0);

const integer = v.pipe(v.number(), v.safeInteger());
const size = v.pipe(integer, v.minValue(0), v.maxValue(MAX_TRANSFER_BYTES));
const common = {
  kind: v.picklist(TRANSFER_KINDS),
  id: v.pipe(integer, v.minValue(1)),
  round: integer,
};
const lineSchema = v.tuple([v.string(), v.unknown()]);
const headerSchema = v.variant('type', [
  v.object({
    ...common,
    type: v.literal('part'),
    offset: size,
    total: size,
    sources: v.optional(v.pipe(v.array(integer), v.maxLength(MAX_SOURCES))),
  }),
  v.object({
    ...common,
    type: v.literal('part-ack'),
    received: size,
    problem: v.optional(v.picklist(['gap', 'source'])),
  }),
]);
