import {
  launchChromium,
  type Tab,
} from '../../../../../test-support/browsers/lifecycle-chromium.ts';
import { type Browser, setUpHomes } from './home.ts';

/** Like `setUpHomes()`. Without `needsVisibility`, tabs are cheaper, but cannot be frozen. */
export function setUpChromiumHomes({ needsVisibility = false } = {}) {
  return setUpHomes(() => launch(needsVisibility));
}

/** Tests share one profile on disk, because a launch takes as long as many of them. */
async function launch(needsVisibility: boolean): Promise<Browser<Tab>> {
  const chromium = await launchChromium({ throttleAfterS: 600, needsVisibility });
  const first = await chromium.open('about:blank');
  return {
    open: (url) => chromium.open(url, first),
    closeTabs: () => chromium.closeTabsBeside(first),
    close: () => chromium.close(),
  };
}
