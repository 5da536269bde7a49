import { type FakeTabs, fakeTabs } from '@doyen/core/testing';

let tabs: FakeTabs | undefined;

export default {
  beforeEach() {
    tabs ??= fakeTabs(); // changing a control runs this again, while the story stays mounted
    return async () => {
      await tabs?.close();
      tabs = undefined;
    };
  },
};
