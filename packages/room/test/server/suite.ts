// What a room's server must do on every platform.
import { describe } from 'vitest';
import { admissionTests } from './admission.ts';
import { applicationTests } from './application.ts';
import { forgeryTests } from './forgery.ts';
import { loadTests } from './load.ts';
import { restTests } from './rest.ts';
import { roomTests } from './rooms.ts';
import { type Platform, startSite } from './site.ts';

/**
 * @param moreRestTests - Adds the platform's own tests of rested rooms, so that they share the
 * wait.
 */
export function describeServer(name: string, platform: Platform, moreRestTests?: () => void): void {
  describe(`a room on ${name}`, () => {
    for (const tests of [roomTests, applicationTests, forgeryTests, admissionTests, loadTests])
      tests((context) => startSite(platform, context));
  });

  describe(`a room that has rested on ${name}`, { concurrent: true, timeout: 180_000 }, () => {
    restTests((context) => startSite(platform, context));
    moreRestTests?.();
  });
}
