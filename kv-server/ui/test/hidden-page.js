/** Tests that a page in a background tab sends no requests, and catches up when it is shown again. */

import assert from 'node:assert/strict';
import { open } from './browser.js';
import { put, until, urlOf } from './cluster.js';

/** The polling interval of the views. Must match EVERY_MILLIS in live.js. */
const EVERY_MILLIS = 2_000;

/** @param {string} server */
export async function checkHiddenPage(server) {
  const { page, close } = await open(`${urlOf(server)}/ui/#keys?prefix=rest/`);
  const watches = async () => /^balsa_watches (\d+)/m.exec(await (await fetch(`${urlOf(server)}/metrics`)).text())?.[1];
  const look = (/** @type {boolean} */ away) => page.evaluate((hidden) => {
    Object.defineProperty(document, 'hidden', { value: hidden, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, away);
  await page.getByText('no changes yet').waitFor();
  await look(true);
  await until(async () => (await watches()) === '0');
  /** @type {string[]} */
  const requests = [];
  page.on('request', (request) => requests.push(request.url()));
  await put('rest/1', 'while away');
  await page.waitForTimeout(EVERY_MILLIS + 1_000);
  assert.deepEqual(requests, []);
  await page.locator('.view.outdated').waitFor(); // The user sees this data first after returning to the page.
  await look(false);
  await page.locator('.view:not(.outdated)').waitFor();
  await page.locator('.feed li', { hasText: 'while away' }).waitFor();
  assert.equal(await watches(), '1');
  await close();
}
