/** Tests the warning about outdated data. Simulates a hung server by holding back API requests and advancing the page's clock. */

import assert from 'node:assert/strict';
import { open } from './browser.js';
import { urlOf } from './cluster.js';

/** For each view, an element that appears at the end of its first load. */
const LOADED = { cluster: '.timeline > li', keys: '[data-name]', locks: '.locks > li' };

/** @param {string} server */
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
