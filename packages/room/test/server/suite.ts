// What a room's server must do on every platform.
import { describe } from 'vitest';
import { admissionTests } from './admission.ts';
import { applicationTests } from './application.ts';
import { forgeryTests } from './forgery.ts';
import { loadTests } from './load.ts';
import { roomTests } from './rooms.ts';
import { type Platform, startSite } from './site.ts';

export function describeServer(name: string, platform: Platform): void {
  describe(`a room on ${name}`, () => {
    for (const tests of [roomTests, applicationTests, forgeryTests, admissionTests, loadTests])
      tests((context) => startSite(platform, context));
  });
}
