import type { TestTab } from '../../../../../test-support/browsers/browser.ts';
import type { app as pageApp } from './app.ts';

type App = typeof pageApp;
declare const app: Record<string, (...args: unknown[]) => unknown>;

/** The functions of app.ts, called from outside the page. `driver` controls the tab itself. */
export type NotesTab<Driver extends TestTab = TestTab> = { readonly driver: Driver } & {
  readonly [Name in keyof App]: (
    ...args: Parameters<App[Name]>
  ) => Promise<Awaited<ReturnType<App[Name]>>>;
};

export function notesTabOf<Driver extends TestTab>(driver: Driver): NotesTab<Driver> {
  return new Proxy({ driver } as NotesTab<Driver>, {
    get(_target, name: string) {
      if (name === 'driver') return driver;
      // Otherwise `await` would take the tab for a promise.
      if (name === 'then') return undefined;

      return async (...args: unknown[]) => {
        const { value, error } = JSON.parse(await driver.evaluate(call, { name, args }));
        if (error) throw Object.assign(new Error(error.message), { code: error.code });
        return value;
      };
    },
  });
}

/** Runs in the page. Drivers would drop an error's `code`. */
async function call({ name, args }: { name: string; args: unknown[] }): Promise<string> {
  try {
    return JSON.stringify({ value: await app[name]?.(...args) });
  } catch (error) {
    const { code, message } = error as { code?: string; message: string };
    return JSON.stringify({ error: { code, message } });
  }
}
