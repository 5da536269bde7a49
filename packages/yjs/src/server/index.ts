/**
 * A gate for y-websocket servers that admits one connection per cluster and document.
 *
 * @packageDocumentation
 */
export { type Gate, type GateOptions, gate, type LoginGateOptions } from './gate.ts';
