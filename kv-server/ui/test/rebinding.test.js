/** Tests that a page whose host name has come to resolve to the server (DNS rebinding) can neither read nor write. */

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { browser } from './browser.js';
import { etcdUrl, put, urlOf, valueOf } from './cluster.js';

const KEY = 'rebinding';
const SECRET = 'only-for-this-machine';

after(() => browser.close());

/**
 * Runs a script whose origin has this name and the server's port, as after a rebinding. The browser resolves the name to 127.0.0.1.
 * A probe stands in for the other site's page, because the server responds to it under any name.
 *
 * @param {string} host
 * @param {string} server
 * @param {{ path: string, method: string, body?: string }[]} requests
 */
async function sendFromPage(host, server, requests) {
  const page = await browser.newPage();
  try {
    await page.goto(`http://${host}:${new URL(server).port}/livez`);
    return await page.evaluate((all) => Promise.all(all.map(async ({ path, ...options }) => {
      const response = await fetch(path, options);
      return { status: response.status, text: await response.text() };
    })), requests);
  } finally {
    await page.close();
  }
}

const READ = { method: 'GET', path: `/v1/kv/${KEY}` };
const RANGE = { method: 'POST', path: '/v3/kv/range', body: JSON.stringify({ key: btoa(KEY) }) };

test('a rebound page can neither read nor write', async () => {
  await put(KEY, SECRET);
  const responses = [
    ...await sendFromPage('rebound.test', urlOf('n1'), [
      READ,
      { method: 'GET', path: '/v1/snapshot' },
      { method: 'PUT', path: `/v1/kv/${KEY}?forward`, body: 'changed' },
      { method: 'DELETE', path: `/v1/kv?prefix=${KEY}&forward` },
    ]),
    ...await sendFromPage('rebound.test', etcdUrl, [RANGE, { ...RANGE, path: '/v3/kv/deleterange' }]),
  ];
  for (const { status, text } of responses) {
    assert.equal(status, 403, text);
    assert.match(text, /rebound\.test.*--allowed-hosts/);
  }
  assert.equal(await valueOf(KEY), SECRET);
});

// The control: only the name stops the page above.
for (const host of ['localhost', 'allowed.test']) {
  test(`the same page reads the key at ${host}`, async () => {
    await put(KEY, SECRET);
    const [read] = await sendFromPage(host, urlOf('n1'), [READ]);
    assert.ok(read?.text.includes(SECRET), read?.text);
    const [range] = await sendFromPage(host, etcdUrl, [RANGE]);
    assert.ok(range?.text.includes(btoa(SECRET)), range?.text);
  });
}
