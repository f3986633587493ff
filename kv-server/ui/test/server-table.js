/** Tests the table of servers: the space that each has left, and the layout on a phone. */

import assert from 'node:assert/strict';
import { open } from './browser.js';
import { ask, urlOf } from './cluster.js';

/** @param {string} server */
export async function checkServerTable(server) {
  const { page, close } = await open('about:blank');
  await page.route('**/v1/cluster/servers', async (route) => {
    /** @type {Servers} */
    const json = await ask(server, 'GET', '/v1/cluster/servers');
    // The quota is the real one, 4 GiB. Only the disks are simulated.
    json.servers.forEach((server) => Object.assign(server, { roomBytes: server.status.id === 'n1' ? 300 * 2 ** 20 : 76 * 2 ** 30 }));
    await route.fulfill({ json });
  });
  await page.goto(`${urlOf(server)}/ui/`);
  const cells = page.locator('td[data-head="Space left"]');
  await cells.nth(0).getByText(/^300\sMiB on disk$/).waitFor();
  await cells.nth(1).getByText(/^4(\.0)?\sGiB of quota$/).waitFor();
  await page.setViewportSize({ width: 360, height: 740 });
  const [left, right] = await page.locator('.servers tbody tr').first().locator('> *').evaluateAll((all) => all.map((cell) => cell.getBoundingClientRect().toJSON()));
  assert(left.right < right.left, 'the columns touch');
  await page.unrouteAll({ behavior: 'wait' });
  await close();
}
