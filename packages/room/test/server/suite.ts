// What a room's server must do on every platform.
import { describe, type TestOptions, vi } from 'vitest';
import { admissionTests } from './admission.ts';
import { applicationTests } from './application.ts';
import { emptyRoomTests } from './empty-rooms.ts';
import { endingAccessTests } from './ending-access.ts';
import { forgeryTests } from './forgery.ts';
import { fullRoomTest, loadTests } from './load.ts';
import { loginOutageTests } from './login-outage.ts';
import { restTests } from './rest.ts';
import { roomTests } from './rooms.ts';
import { type Platform, type StartSite, startSite } from './site.ts';
import { storageTests } from './storage.ts';

/** @param sharedCode - Options for the tests of code that is the same on every platform. */
export function describeServer(
  name: string,
  platform: Platform,
  sharedCode: TestOptions = {},
): void {
  const start: StartSite = (context) => startSite(platform, context);
  // Most of these tests only wait for one of the server's timeouts.
  vi.setConfig({ maxConcurrency: 8 });

  // A sequential test waits for all the tests before it, so the groups that have any come last.
  describe(`a room on ${name}`, () => {
    roomTests(start);
    applicationTests(start);
    storageTests(start);
    emptyRoomTests(start);
    endingAccessTests(start);
    admissionTests(start);
    loadTests(start);
    fullRoomTest(start);
  });

  describe(`forgeries on ${name}`, sharedCode, () => {
    forgeryTests(start);
  });

  describe(`a room that has rested on ${name}`, { concurrent: true, timeout: 180_000 }, () => {
    restTests(start);
  });

  describe(`a login outage on ${name}`, { concurrent: true, timeout: 180_000 }, () => {
    loginOutageTests(start);
  });
}
