/** Tests the timeline of a lock's holders. */

import assert from 'node:assert/strict';
import { fitsItsWidth, isAccessible, open } from './browser.js';
import { ask, urlOf } from './cluster.js';

const NAME = 'billing/<b>a&b';
const MARKUP = '<img src=x onerror=alert(1)>';

/** @param {string} server */
export async function checkLockHistory(server) {
  const lock = `/v1/locks?name=${encodeURIComponent(NAME)}`;
  const operator = { Authorization: `Bearer ${(await ask(server, 'PUT', '/v1/access', '{"enabled":true}')).token}` };
  let current;
  try {
    await ask(server, 'PUT', '/v1/roles/billing', '{"grants":[{"prefix":"billing/","rights":["lock"]}]}', operator);
    await ask(server, 'PUT', '/v1/users/billing', '{"roles":["billing"]}', operator);
    const user = { Authorization: `Bearer ${(await ask(server, 'POST', '/v1/users/billing/tokens', null, operator)).token}` };
    const acquire = async (/** @type {string} */ value, ttl = '10m') => (await ask(server, 'POST', `${lock}&wait=30s`, JSON.stringify({ ttl, value }), user)).fence;
    await ask(server, 'DELETE', `${lock}&fence=${await acquire(MARKUP)}`, null, { ...user, 'Idempotency-Key': `reason/1/check_failed/${encodeURIComponent(MARKUP)}` });
    const asked = await acquire('');
    const waiter = await ask(server, 'POST', `${lock}&queue`, '{"ttl":"10m"}', user);
    await ask(server, 'POST', `/v1/step-down?name=${encodeURIComponent(NAME)}&fence=${asked}`, null, operator);
    await ask(server, 'DELETE', `/v1/leases/${waiter.lease}`, null, user);
    await ask(server, 'DELETE', `${lock}&fence=${asked}`, null, operator);
    await acquire('10.0.0.7:8080', '2s');
    current = await acquire('10.0.0.8:8080');
  } finally {
    await ask(server, 'PUT', '/v1/access', '{"enabled":false}', operator);
  }
  await ask(server, 'GET', lock); // Waits until this server no longer requires a token.

  const { page, picture, close } = await open(`${urlOf(server)}/ui/#locks`);
  await page.locator('.locks > li', { hasText: NAME }).getByRole('link', { name: 'Recent holders' }).click();
  await page.getByText(`The history of ${server} is complete since`).waitFor();
  assert.deepEqual(await page.locator('.timeline .holder').allInnerTexts(), ['10.0.0.8:8080', '10.0.0.7:8080', 'No holder value', MARKUP]);
  assert.deepEqual(await page.locator('.timeline .state').allInnerTexts(), ['current holder', 'expired: not renewed in time', 'revoked by operator', 'released']);
  assert.match(await page.locator('.lost p').first().innerText(), /^From .*\d to .*\d \(\d+ s\); fencing token \d+; user billing$/);
  assert.deepEqual(await page.locator('.reason:visible').allInnerTexts(), ['Asked to step down by operator.', `The holder reports that it failed its health check: “${MARKUP}”`]);
  assert.equal(await page.locator('main :is(img, b)').count(), 0);
  await isAccessible(page);
  await picture('lock-history');

  await ask(server, 'DELETE', `${lock}&fence=${current}`);
  await page.getByText('current holder').waitFor({ state: 'detached' });
  await page.setViewportSize({ width: 360, height: 740 });
  await page.getByRole('link', { name: 'All locks' }).click();
  await page.getByLabel('Lock name prefix').fill(NAME);
  await page.getByRole('button', { name: 'Show history' }).click();
  await page.getByText('revoked by operator').waitFor();
  await fitsItsWidth(page);
  await close();
}
