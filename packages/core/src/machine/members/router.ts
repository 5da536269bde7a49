// Sends messages to members: over a direct link, else over the neighbour from which the last relayed message of the
// member came. Without one the router sends copies over a few neighbours, and receivers drop all but the first.

import type { Lane } from '../../base/link.ts';
import { emit, wake } from '../context.ts';
import { bestLink, isAccepted, isIndirect, isUsable, type Link, linksOf } from '../links/links.ts';
import { dueAtOf, expedite, MAX_TIMEOUT_MS } from '../links/pings.ts';
import { encode, type Message } from '../wire/message.ts';
import { entryOf, others } from './roster.ts';
import type { View } from './view.ts';

/** Sends a message to one instance, if this node knows a way to it. */
export function post(view: View, instance: string, message: Message): void {
  sendVia(view, encode(message), instance, routeTo(view, instance), 'control');
}

/** Sends a message over exactly this link or detour. */
export function send(view: View, link: Link, message: Message): void {
  const route = isIndirect(link) ? nextHops(view, link.instance) : [link];
  sendVia(view, encode(message), link.instance, route, 'control');
}

/** Sends a message over every accepted link, and over other members to those without a link that answers. */
export function broadcast(view: View, message: Message): void {
  sendBytes(view, [...view.links.values()].filter(isAccepted), encode(message), 'control');
  for (const { instance, indirect } of others(view)) {
    if (bestLink(view, instance)) continue;
    // A hostile peer can fill the roster with strangers, and then make this node speak to all of them with each
    // short message. Members that miss a record because of this limit learn it from the pings of others.
    if (view.relayed.take(view.now, view.intervalMs)) send(view, indirect, message);
  }
}

/**
 * The links over which an instance can be reached: its best one, else those of members that may help. When a
 * member goes on after a pause, this node hears it a round trip before it answers a ping, and other members know
 * no better way to it. So a message then also goes over links on which this node has just heard the member.
 */
export function routeTo(view: View, instance: string): Link[] {
  const direct = bestLink(view, instance);
  if (direct) return [direct];
  const isHeard = (link: Link) => !link.refused && view.now < link.heardAt + MAX_TIMEOUT_MS;
  return [...linksOf(view, instance).filter(isHeard), ...nextHops(view, instance)];
}

/** Sends an encoded message over these links; a member that is not its target passes it on. */
export function sendVia(
  view: View,
  payload: Uint8Array,
  target: string,
  route: Link[],
  lane: Lane,
) {
  const origin = view.self.instance;
  const hops = lane === 'data' ? MAX_HOPS + DATA_LANE : MAX_HOPS;
  let relay: Uint8Array | undefined;
  for (const link of route) {
    if (link.instance !== target) {
      relay ??= encode({ type: 'relay', origin, target, sequence: ++view.sequence, hops, payload });
    }
    // A route begins with the links to the target itself, when `relay` is still undefined.
    sendBytes(view, [link], relay ?? payload, lane);
    if (lane === 'data') probeIfStale(view, link);
  }
}

/** Whether this is no copy of a relayed message that this node has had, or sent itself. */
export function isNew({ seen, self }: View, { origin, sequence }: Message<'relay'>): boolean {
  const key = `${origin}:${sequence}`;
  if (origin === self.instance || seen.has(key)) return false;
  const [oldest = ''] = seen.add(key).size > MAX_SEEN ? seen : [];
  seen.delete(oldest);
  return true;
}

/** Passes on a message that came over `from`. False when this node knows no way to its target. */
export function forward(view: View, message: Message<'relay'>, from: Link): boolean {
  const { target, hops, payload } = message;
  // All nodes choose the same lane for a message, so that messages from one member to another stay in order.
  const lane = hops >= DATA_LANE || payload.length > MAX_CONTROL_BYTES ? 'data' : 'control';
  const direct = bestLink(view, target);
  const entry = entryOf(view, target);
  // A node whose own link to the target is dead, and that knows no other way, sends no copies to its neighbours:
  // they would only multiply the message.
  const isLost = linksOf(view, target).length > 0 || entry?.hint === 'closed';
  if (direct) sendBytes(view, [direct], encode(message), lane);
  else if (!entry || hops % DATA_LANE === 0 || (isLost && !learnedRoute(view, target, from)))
    return false;
  else sendBytes(view, nextHops(view, target, from), encode({ ...message, hops: hops - 1 }), lane);
  return true;
}

function sendBytes(view: View, links: readonly Link[], bytes: Uint8Array, lane: Lane): void {
  for (const { peer } of links) emit(view, { type: 'send', peer, lane, bytes });
}

/** Pings a link that carries messages of the application once it has not answered for two intervals. */
function probeIfStale(view: View, link: Link): void {
  if (view.now < link.answeredAt + 2 * view.intervalMs || dueAtOf(link) <= view.now) return;
  expedite(link, view.now);
  wake(view);
}

function nextHops(view: View, target: string, from?: Link): Link[] {
  const known = learnedRoute(view, target, from);
  if (known) return [known];
  const helpers = [...view.links.values()].filter((link) => canHelp(link, target, from));
  return helpers.length <= HELPERS_ALL ? helpers : helpers.slice(0, MAX_HELPERS);
}

/** The link over which the last relayed message of a member came, if its other end still answers. */
function learnedRoute(view: View, target: string, from?: Link): Link | undefined {
  const link = view.links.get(entryOf(view, target)?.indirect.peer ?? '');
  return link && canHelp(link, target, from) ? link : undefined;
}

function canHelp(link: Link, target: string, from?: Link): boolean {
  return link !== from && link.instance !== target && isUsable(link);
}

/** Longest detour; partial meshes of browsers have smaller diameters. */
const MAX_HOPS = 8;
/** The origin adds this to the hops of a message that travels in the data lane. */
const DATA_LANE = 128;
/** With so many neighbours or fewer, this node sends copies to all; with more, to three (as SWIM does). */
const HELPERS_ALL = 8;
const MAX_HELPERS = 3;
/** The router remembers so many relayed messages, to drop further copies; these arrive within a second. */
const MAX_SEEN = 2048;
/** Nodes pass larger payloads on in the data lane. */
const MAX_CONTROL_BYTES = 16 * 1024;
