/** Tests that a long list of keys keeps its scroll position when keys and folders are opened and closed. */

import assert from 'node:assert/strict';
import { open } from './browser.js';
import { ask, roles, urlOf } from './cluster.js';

/** Enough entries to fill more than one page of the key list. */
const ENTRIES = 130;

/** @param {string} server */
export async function checkScrolling(server) {
  const { leader } = await roles();
  const names = Array.from({ length: ENTRIES }, (_, i) => String(i).padStart(3, '0'));
  await Promise.all(names.map((name) => ask(leader, 'PUT', `/v1/kv/long/${name}${name < '110' ? '/key' : ''}`, `value ${name}`)));
  const { page, picture, close } = await open(`${urlOf(server)}/ui/#keys?prefix=long/`);
  const entry = (/** @type {string} */ name) => page.locator(`[data-name="long/${name}"]`);
  const position = () => page.evaluate(() => scrollY);
  const isOnScreen = (/** @type {string} */ selector) => page.locator(selector).evaluate((node) => node.getBoundingClientRect().top >= 0 && node.getBoundingClientRect().bottom <= innerHeight);
  const openKey = async (/** @type {string} */ name) => {
    await entry(name).click();
    await page.locator('.detail-pane h2:focus', { hasText: `long/${name}` }).waitFor();
    assert(await isOnScreen('pre.value'), 'the value is off the screen');
  };
  const closeKey = async () => {
    await page.keyboard.press('Escape');
    await page.locator('.detail-pane').waitFor({ state: 'detached' });
  };
  await page.getByRole('button', { name: 'Show more' }).click();
  await entry('110').evaluate((link) => link.scrollIntoView({ block: 'center' }));
  const before = await position();
  assert(before > 2_000);

  await openKey('110');
  assert.equal(await position(), before);
  await picture('long-list');
  await openKey('112');
  await closeKey();
  assert.equal(await position(), before);

  await entry('109/').click();
  await entry('109/key').waitFor();
  await page.goBack();
  await entry('129').waitFor();
  assert.equal(await position(), before);

  // On a narrow screen, the key's details appear above the list. Closing them scrolls back to the key's list entry.
  await page.setViewportSize({ width: 360, height: 740 });
  await openKey('115');
  await closeKey();
  assert(await isOnScreen('[data-name="long/115"]'), 'the entry is off the screen');
  await close();
  await ask(leader, 'DELETE', '/v1/kv?prefix=long/');
}
