import { format, inspect } from 'node:util';
import { onTestFinished, vi } from 'vitest';

/** The ways in which an application's hook can fail. */
export const FAILING_HOOKS: Record<string, () => never> = {
  throws: () => fail(new Error('Hook failed')),
  rejects: () => Promise.reject(new Error('Hook failed')) as never,
  'throws an object without a prototype': () => fail(Object.create(null)),
  'throws an error that cannot be printed': () => fail(unprintableError()),
};

/** Collects unhandled rejections and console errors until the test ends. */
export function watchProcess() {
  const crashes: unknown[] = [];
  const onCrash = (reason: unknown) => crashes.push(reason);
  process.on('unhandledRejection', onCrash);

  // Formatting the arguments throws whenever the real console would.
  const lines: string[] = [];
  const spy = vi.spyOn(console, 'error').mockImplementation((...args) => {
    lines.push(format(...args));
  });

  onTestFinished(() => {
    process.off('unhandledRejection', onCrash);
    spy.mockRestore();
  });
  return { crashes, lines };
}

function unprintableError(): Error {
  const get = () => fail(new Error('Not readable'));
  return Object.defineProperties(new Error(), { message: { get }, [inspect.custom]: { get } });
}

function fail(value: unknown): never {
  throw value;
}
