import { ProcessGroup } from './process-group.ts';

/** A virtual display, for a browser that needs a window. */
export interface Screen {
  readonly group: ProcessGroup;
  /** The value for `DISPLAY`. */
  readonly display: string;
}

export async function openScreen(): Promise<Screen> {
  const file = process.env['DOYEN_XVFB'] ?? 'Xvfb';
  // Without `-noreset`, the server resets when its last client exits, and drops a browser that is
  // connecting at that moment.
  const group = new ProcessGroup(file, ['-displayfd', '3', '-nolisten', 'tcp', '-noreset']);
  return { group, display: `:${await group.waitForOutput(/(\d+)/, 3)}` };
}
