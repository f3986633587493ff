/** Tests the Partitions view, with keys and locks as the Java client's workers write them. */

import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { confirm, fitsItsWidth, isAccessible, open } from './browser.js';
import { ask, put, until, urlOf, valueOf } from './cluster.js';
import { join, revoke } from './lock-list.js';

const MARKUP = '<b>/10.0.0.7:80';

/**
 * @param {string} server
 * @param {string} group
 * @param {string} name
 * @returns {Promise<number>} the lease
 */
async function register(server, group, name, partitions = 8, leaving = false) {
  const key = encodeURIComponent(`partitions/${group}/group/members/${name}`);
  return (await ask(server, 'PUT', `/v1/kv?key=${key}&ttl=10m`, JSON.stringify({ partitions, instance: 'random', leaving }))).lease;
}

/**
 * Waits until a table has these rows. Buttons are omitted.
 *
 * @param {import('playwright-core').Page} page
 * @param {string} table
 * @param {string[]} expected
 */
async function hasRows(page, table, expected) {
  const shown = () => page.locator(`${table} tbody tr`).evaluateAll((rows) => rows.map((row) => [...row.children].map((cell) => cell.firstChild?.textContent).join(' | ')));
  await until(async () => isDeepStrictEqual(await shown(), expected)).catch(async () => assert.deepEqual(await shown(), expected));
}

/** @param {string} server */
export async function checkShares(server) {
  const leases = [
    await register(server, 'orders', MARKUP), await register(server, 'orders', 'b'),
    await register(server, 'orders', 'closing', 8, true), await register(server, 'orders', 'other', 16),
  ];
  const members = [{ name: MARKUP, partitions: [0, 1, 2, 7] }, { name: 'b', partitions: [3, 4, 5, 6] }];
  await put('partitions/orders/group/assignment', JSON.stringify({ partitions: 8, members }));
  await put('partitions/orders/group/drained/gone', '');
  await put('partitions/orders/7', 'progress');
  await put('partitions/plain/group/assignment', '{"partitions":8,"members":[null]}');
  for (const [lock, holder] of Object.entries({ 0: MARKUP, 1: MARKUP, 2: MARKUP, 7: MARKUP, 3: 'b', 4: 'closing', cleanup: 'b' })) {
    leases.push(await join(server, `partitions/orders/${lock}`, holder));
  }

  const { page, picture, close } = await open(`${urlOf(server)}/ui/#partitions`);
  await hasRows(page, '.groups', ['orders | 8 | 4 | 1 | 2 | 1']);
  await isAccessible(page);
  await picture('groups');
  await page.setViewportSize({ width: 360, height: 740 });
  await fitsItsWidth(page);
  await page.setViewportSize({ width: 1280, height: 800 });
  await page.goto(`${urlOf(server)}/ui/#locks?prefix=partitions/orders/4`);
  await page.getByRole('link', { name: 'drain its worker' }).click();
  await hasRows(page, '.workers', [
    `${MARKUP} | active | 4 | 4 | 0–2, 7`, 'b | active | 4 | 1 | 3', 'closing | leaving | 0 | 1 | 4',
    'gone | absent, drained | 0 | 0 | –', 'other | rejected (expects 16 partitions) | 0 | 0 | –',
  ]);
  await hasRows(page, '.unsettled', ['moving | closing | b | 4', 'unowned | – | b | 5–6']);
  assert.equal(await page.locator('main b').count(), 0);
  await isAccessible(page);
  await picture('partitions');
  await page.setViewportSize({ width: 360, height: 740 });
  await fitsItsWidth(page);
  await picture('phone-partitions');
  await page.getByRole('link', { name: 'Recent moves' }).click();
  await page.getByRole('link', { name: 'partitions/orders/7' }).waitFor();
  await close();
  await revoke(server, leases);
  await ask(server, 'DELETE', '/v1/kv?prefix=partitions/');
}

/** @param {string} server */
export async function checkDrains(server) {
  const [first, second] = [await register(server, 'mail', MARKUP), await register(server, 'mail', 'b')];
  const { page, picture, close } = await open(`${urlOf(server)}/ui/#partitions?group=mail`);
  const button = (/** @type {number} */ row, /** @type {string} */ name) => page.locator('.workers tbody tr').nth(row).getByRole('button', { name, exact: true });
  await button(1, 'Drain').click();
  await put(`partitions/mail/group/drained/${MARKUP}`, '');
  await confirm(page, 'Confirm drain');
  await page.getByText('Not drained: it has become the last active worker.').waitFor();

  await button(0, 'End drain').waitFor();
  await button(1, 'Drain').click();
  await page.getByText('This is the last active worker').waitFor();
  await picture('drain');
  await confirm(page, 'Drain the last worker');
  await button(1, 'End drain').waitFor();
  assert.equal(await valueOf('partitions/mail/group/drained/b'), '');

  await button(0, 'End drain').click();
  await confirm(page, 'Confirm end of drain');
  await revoke(server, [second]);
  await hasRows(page, '.workers', [`${MARKUP} | active | 0 | 0 | –`, 'b | absent, drained | 0 | 0 | –']);
  await button(1, 'End drain').click();
  await confirm(page, 'Confirm end of drain');
  await revoke(server, [first]);
  await page.getByText('This group does not exist.').waitFor();
  await close();
}
