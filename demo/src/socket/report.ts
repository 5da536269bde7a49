// A worker cannot draw, so it reports to the page what a tab would show.
import type { Order, Snapshot } from './api.ts';
import type { Report } from './member.ts';

export function showSnapshot(snapshot: Snapshot): void {
  report({ type: 'snapshot', snapshot });
}

export function showOrder(order: Order): void {
  report({ type: 'order', order });
}

export function report(message: Report): void {
  postMessage(message);
}
