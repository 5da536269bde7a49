import type { ServerMonitor } from '../server-monitor.ts';
import { byId, setAttributes, setText } from './element.ts';

/** Draws the server's status, and its count of sockets if that is known. */
export function drawServer({ status }: ServerMonitor<unknown>, sockets: number | undefined): void {
  setAttributes(byId('server'), { 'data-status': status });
  setText(byId('socket-count'), String(sockets ?? '?'));
  setText(byId('socket-noun'), sockets === 1 ? 'open socket' : 'open sockets');
  setText(byId('server-status'), status === 'running' || status === 'unknown' ? '' : status);
}

/** Returns the SVG path of a socket from the server to one of the windows below it. */
export function lineTo(column: number, columns: number): string {
  const x = ((column + 0.5) / columns) * 100;
  return `M50 0C50 60 ${x} 40 ${x} 100`;
}
