/**
 * Leader election among the tabs, frames and workers of one browser.
 *
 * @packageDocumentation
 */

export type { DoyenNode } from '../../node/node.ts';
export { browserKey } from '../../platform/browser-key.ts';
export { setTimerWorker, WORKER_SCRIPT } from '../../platform/worker-timer.ts';
export { join } from './join.ts';
export type { JoinTabsOptions } from './options.ts';
export { tabKey } from './tab-key.ts';
