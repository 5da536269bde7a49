import { BOOLEAN, checkOptions } from '../../base/validation.ts';
import type { FailOptions } from './types.ts';

/**
 * Validates the options of `fail()`, in a page or a worker.
 *
 * @returns Whether the resource is to be reopened.
 */
export function checkFailOptions(options: FailOptions = {}): boolean {
  checkOptions<FailOptions>({ retry: BOOLEAN }, options, 'fail()');
  return options.retry ?? true;
}
