/** Tests the cluster view when the newest election record has no winner. */

import assert from 'node:assert/strict';
import { open } from './browser.js';
import { ask, urlOf } from './cluster.js';

/** @param {string} follower */
export async function checkFailedPreVote(follower) {
  const { page, close } = await open('about:blank');
  await page.route(/\/v1\/cluster\/elections\?/, async (route) => {
    const json = await ask(follower, 'GET', '/v1/cluster/elections');
    json.elections.unshift({ ...json.elections[0], term: json.elections[0].term + 1, leader: null });
    await route.fulfill({ json });
  });
  await page.goto(`${urlOf(follower)}/ui/`);
  await page.getByText('Pre-vote only', { exact: true }).first().waitFor();
  assert.match(await page.locator('.timeline > .current').innerText(), /current leader/);
  await page.getByText(/^since .*, in term \d+$/).waitFor();
  await page.unrouteAll({ behavior: 'wait' });
  await close();
}
