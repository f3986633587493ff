/** Tests long lists of locks, their history, and step-downs. */

import assert from 'node:assert/strict';
import { confirm, fitsItsWidth, isAccessible, open } from './browser.js';
import { ask, until, urlOf } from './cluster.js';

/**
 * @param {string} server
 * @param {string} name
 * @param {string} value
 * @returns {Promise<number>} the lease of the holder or waiter
 */
export async function join(server, name, value) {
  const { fence, lease } = await ask(server, 'POST', `/v1/locks?name=${encodeURIComponent(name)}&queue`, JSON.stringify({ ttl: '10m', value }));
  return lease ?? fence;
}

/**
 * @param {string} server
 * @param {number[]} leases
 */
export async function revoke(server, leases) {
  for (const batch of Map.groupBy(leases, (_, i) => Math.floor(i / 50)).values()) {
    await Promise.all(batch.map((lease) => ask(server, 'DELETE', `/v1/leases/${lease}`)));
  }
}

/**
 * Acquires locks whose names end in four digits. One worker holds two thirds of them.
 *
 * @param {string} server
 * @param {string} prefix
 * @param {number} count
 */
async function acquireMany(server, prefix, count) {
  const leases = [];
  for (const batch of Map.groupBy(Array(count).keys(), (i) => Math.floor(i / 50)).values()) {
    leases.push(...await Promise.all(batch.map((i) => join(server, prefix + String(i).padStart(4, '0'), i % 3 === 0 ? '<b>one' : 'two'))));
  }
  return leases;
}

/** @param {string} server */
export async function checkLockPages(server) {
  const leases = await acquireMany(server, 'many/', 1_050);
  const { page, picture, close } = await open(`${urlOf(server)}/ui/#locks?prefix=many/`);
  await page.getByText('1,050 locks are held.').waitFor();
  assert.deepEqual(await page.locator('.tally li').allInnerTexts(), ['two: 700 locks', '<b>one: 350 locks']);
  await picture('lock-pages', false);
  await page.getByRole('button', { name: 'Next page' }).click();
  await page.getByRole('heading', { name: 'many/0100' }).waitFor();
  assert.equal(await page.locator('.locks > li').count(), 100);

  await revoke(server, leases.splice(150));
  await page.getByText('150 locks are held.').waitFor();
  await page.getByRole('button', { name: 'Next page' }).waitFor({ state: 'hidden' });
  await page.getByRole('button', { name: 'Previous page' }).click();
  await page.getByRole('heading', { name: 'many/0000' }).waitFor();
  await close();
  await revoke(server, leases);
}

/** @param {string} server */
export async function checkPrefixHistory(server) {
  const leases = await acquireMany(server, 'moves/', 101);
  const { page, picture, close } = await open(`${urlOf(server)}/ui/#locks?prefix=moves/`, { timezoneId: 'Asia/Tokyo' });
  await page.getByRole('link', { name: 'Recent holders of these locks' }).click();
  await page.getByRole('heading', { name: 'Holders of the locks under moves/' }).waitFor();
  await ask(server, 'DELETE', `/v1/locks/moves/0001?fence=${leases.splice(1, 1)}`, null, { 'Idempotency-Key': 'reason/1/resigned/rebalanced' });
  await until(async () => /^moves\/0001\s+two\s+released.*rebalanced/s.test(await page.locator('.timeline > li').first().innerText()));
  await picture('prefix-history', false);
  await page.getByRole('button', { name: 'Next page' }).click();
  await until(async () => await page.locator('.timeline > li').count() === 1);

  await page.getByLabel('Show changes until').fill('2020-01-01T09:00');
  await page.getByRole('button', { name: 'Show', exact: true }).click();
  await page.getByText('No holder is recorded.').waitFor();
  assert.match(decodeURIComponent(page.url()), /until=2020-01-01T00:00:00/);
  assert.match(await page.getByLabel('Show changes until').inputValue(), /^2020-01-01T09:00/);
  await isAccessible(page);
  await close();
  await revoke(server, leases);
}

/** @param {string} server */
export async function checkStepDown(server) {
  const first = await join(server, 'elected', 'first');
  const { page, picture, close } = await open(`${urlOf(server)}/ui/#locks?prefix=elected`, { viewport: { width: 360, height: 740 } });
  const offer = page.getByRole('button', { name: 'Ask to step down' });
  await offer.click();
  await confirm(page, 'Confirm step-down');
  await page.getByText(/^Not asked to step down: .*wait/).waitFor();

  const [second, third] = [await join(server, 'elected', 'second'), await join(server, 'elected', 'third')];
  await offer.click();
  await revoke(server, [first]);
  await page.locator('.holder', { hasText: 'second' }).waitFor();
  await fitsItsWidth(page);
  await isAccessible(page);
  await picture('step-down');
  await confirm(page, 'Confirm step-down');
  await page.getByText('Not asked to step down:').waitFor();
  const isAsked = async () => (await ask(server, 'GET', '/v1/lock-history?name=elected')).holders[0].askedToStepDown;
  assert.equal(await isAsked(), false);

  await offer.click();
  await confirm(page, 'Confirm step-down');
  await page.getByText(`Asked “second” (fencing token ${second}) to step down.`).waitFor();
  assert.equal(await isAsked(), true);
  await close();
  await revoke(server, [second, third]);
}
