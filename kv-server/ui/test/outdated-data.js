/** Tests the warning about outdated data with simulated failures. outages.test.js tests it with real ones. */

import assert from 'node:assert/strict';
import { open } from './browser.js';
import { urlOf } from './cluster.js';

/** For each view, an element that appears at the end of its first load. */
const LOADED = {
  cluster: '.timeline > li',
  keys: '[data-name]',
  'keys?key=flags': '.versions code',
  locks: '.locks > li',
  'locks?name=jobs/nightly': '.timeline > li',
};

/**
 * Simulates a hung server by holding back API requests and advancing the page's clock.
 *
 * @param {string} server
 */
export async function checkOutdatedData(server) {
  for (const [view, loaded] of Object.entries(LOADED)) {
    const { page, close } = await open('about:blank');
    await page.clock.install();
    await page.clock.pauseAt(Date.now() + 60_000);
    await page.goto(`${urlOf(server)}/ui/#${view}`);
    await page.locator(loaded).first().waitFor();
    const warning = page.getByText('may be outdated');
    assert(await warning.isHidden(), view);

    let resume = () => {};
    const resumed = new Promise((resolve) => {
      resume = () => resolve(null);
    });
    await page.route('**/v1/**', (route) => resumed.then(() => route.continue()));
    await page.clock.runFor(5_000);
    assert(await warning.isVisible(), view);
    assert(await page.getByText('servers are up').isHidden(), view);

    resume();
    await warning.waitFor({ state: 'hidden' });
    await page.unrouteAll({ behavior: 'wait' });
    await close();
  }
}

/** @param {string} server */
export async function checkFailedRequests(server) {
  const { page, close } = await open(`${urlOf(server)}/ui/`);
  const leader = page.getByRole('heading', { name: /is the leader/ });
  await leader.waitFor();
  await page.route('**/v1/status', (route) => route.fulfill({ status: 429, json: { detail: 'the server is busy' } }));
  await page.getByRole('alert').getByText('the server is busy').waitFor();
  assert.doesNotMatch(`${await page.title()} ${await page.locator('main').innerText()}`, /is the leader|current leader/);
  await page.unrouteAll({ behavior: 'wait' });
  await leader.waitFor();

  // The connection breaks after the headers of each response.
  const repair = await page.evaluateHandle(() => {
    const working = fetch;
    window.fetch = async () => new Response(new ReadableStream({ start: (body) => body.error(new TypeError('network error')) }));
    return () => void (window.fetch = working);
  });
  await page.getByRole('alert').getByText('the server is not responding').waitFor();
  await repair.evaluate((run) => run());
  await leader.waitFor();
  await close();
}
