/** Tests a key's version list: the hint that history is off, timestamps, diffs, paging, and the safeguards for restoring. */

import assert from 'node:assert/strict';
import { fitsItsWidth, isAccessible, open } from './browser.js';
import { ask, put, urlOf, valueOf } from './cluster.js';

const KEY = 'versioned';
const ZONE = 'Asia/Kolkata';
const GOOD = 'host: db1\nport: 5432\npool: 10\na\nb\nc\nd\ne\ntls: <b>on</b>';
const BAD = GOOD.replace('db1', 'db2').replace('pool: 10', 'pool: 0');
const BYTES = Uint8Array.from([0xff, 0, 0xfe, 13]);

/** @param {string} server */
export async function checkVersions(server) {
  const setHistory = (/** @type {boolean} */ enabled) => ask(server, 'PUT', '/v1/history', JSON.stringify({ enabled }));
  const good = await put(KEY, GOOD);
  const { page, picture, close } = await open(`${urlOf(server)}/ui/#keys?key=${KEY}`, { timezoneId: ZONE });
  const row = (/** @type {{ modRevision: number }} */ version) => page.locator('.versions li', { has: page.locator('summary', { hasText: new RegExp(`^Revision ${version.modRevision.toLocaleString('en')} `) }) });
  const isCurrent = (/** @type {{ modRevision: number }} */ version) => row(version).locator('summary', { hasText: 'current' }).waitFor();
  const askToRestore = async (/** @type {{ modRevision: number }} */ version) => {
    await row(version).locator('summary').click();
    await row(version).getByRole('button', { name: 'Restore this version' }).click();
  };
  const confirm = () => page.getByRole('button', { name: 'Confirm restore' }).click();
  try {
    await page.getByText('balsa history on').waitFor();
    await setHistory(true);
    const bad = await put(KEY, BAD);
    await isCurrent(bad);
    await isTimeOfNewestVersion(server, await row(bad).locator('time:visible').innerText());
    assert.equal(await row(good).locator('time:visible').count(), 0, 'this version is older than the history');
    await row(bad).locator('summary').click();
    await row(bad).getByText('… 4 unchanged lines').waitFor();
    assert.deepEqual(await row(bad).locator('del, ins').allInnerTexts(), ['- host: db1', '+ host: db2', '- pool: 10', '+ pool: 0']);
    assert.equal(await row(bad).getByRole('button').count(), 0);

    // A change that arrives while the confirmation is open is not overwritten.
    await askToRestore(good);
    assert.deepEqual(await row(good).locator('ins').allInnerTexts(), ['+ host: db1', '+ pool: 10']);
    await isAccessible(page);
    await picture('versions');
    await isCurrent(await put(KEY, 'concurrent'));
    await confirm();
    await page.getByText('Not restored: another client changed the key').waitFor();
    assert.equal(await valueOf(KEY), 'concurrent');

    await askToRestore(good);
    await row(good).getByText('+ tls: <b>on</b>').waitFor();
    await confirm();
    await page.getByText('Restored the value').waitFor();
    assert.equal(await valueOf(KEY), GOOD);

    // After the key is deleted, a binary version can be restored, but a version whose lease was revoked cannot.
    const binary = await put(KEY, BYTES);
    const { lease } = await ask(server, 'POST', '/v1/leases', '{"ttl":"10m"}');
    const leased = await ask(server, 'PUT', `/v1/kv/${KEY}?lease=${lease}`, 'ephemeral');
    await ask(server, 'DELETE', `/v1/leases/${lease}`);
    await page.reload();
    await page.getByText('This key does not exist.').waitFor();
    await row(leased).locator('summary').click();
    await row(leased).getByText(`its lease ${lease} has ended`).waitFor();
    assert.equal(await row(leased).getByRole('button').count(), 0);
    await askToRestore(binary);
    await confirm();
    await page.getByText('Restored the value').waitFor();
    assert.equal(await valueOf(KEY), Buffer.from(BYTES).toString('base64'));

    for (let i = 0; i < 20; i++) {
      await put(KEY, `${i} ${'long '.repeat(40)}`);
    }
    await page.reload();
    await page.getByRole('button', { name: 'Show older versions' }).click();
    await row(good).waitFor();
    assert.equal(await page.locator('.versions li').count(), 28);
    await page.setViewportSize({ width: 360, height: 800 });
    await fitsItsWidth(page);
    await close();
  } finally {
    await setHistory(false);
    await ask(server, 'DELETE', `/v1/kv/${KEY}`);
  }
}

/**
 * @param {string} server
 * @param {string} shown
 */
async function isTimeOfNewestVersion(server, shown) {
  const { items } = await ask(server, 'GET', `/v1/versions?key=${KEY}`);
  assert.equal(shown.slice(-12), new Date(items[0].time).toLocaleTimeString('en-GB', { timeZone: ZONE, hour: '2-digit', minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3 }));
}
