import { createSecret } from '@doyen/webrtc';
import { expect, test } from './tabs.ts';

for (const name of ['poker', 'board']) {
  test(`the ${name} page has a placeholder before its script, and says why a guest waits`, async ({
    browser,
    demo,
    room,
  }) => {
    const [host, guest] = [await browser.newPage(), await browser.newPage()];
    const fragment = name === 'poker' ? room : `room=${createSecret()}`;
    await host.goto(`http://localhost:${demo.port}/${name}.html#${fragment}`);
    await host.getByText(/Take a seat|Nobody who has/).waitFor();

    await guest.route('**/*.js', (route) => route.abort());
    await guest.goto(host.url());
    await expect(guest.getByRole('status')).toContainText('Joining the');
    await guest.unrouteAll();

    // Like a locked phone, the host keeps its signaling socket and answers nothing.
    const session = await host.context().newCDPSession(host);
    await session.send('Debugger.enable');
    await session.send('Debugger.pause');
    await guest.reload();
    await expect(guest.getByRole('status')).toContainText('Waiting for the others');

    await session.send('Debugger.disable');
    await guest.getByText(/Take a seat|Nobody who has this board is online/).waitFor();
    await Promise.all([host.close(), guest.close()]);
  });
}
