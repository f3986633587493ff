/** Tests what the dashboard reports about a write whose response is lost, or is replaced by an error page of nginx. */

import assert from 'node:assert/strict';
import { createServer, request as send } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { browser } from './browser.js';
import { ask, put, urlOf, valueOf } from './cluster.js';
import { openKey } from './key-page.js';
import { listen, startNginx } from './nginx.js';

/** @typedef {Awaited<ReturnType<typeof openKey>>} Tab */
/** @typedef {(apply: () => Promise<unknown>, disconnect: () => void) => unknown} Fault handles a write, and never responds */

/** @type {Fault | null} what happens to the next write */
let fault = null;

/** The faulty link between nginx and the server. */
const link = createServer(async (request, response) => {
  const body = await buffer(request);
  const forward = () => send(urlOf('n1') + request.url, { method: request.method, headers: request.headers }).on('error', () => response.destroy()).end(body);
  const own = request.method === 'POST' && fault;
  if (own) {
    fault = null;
    own(() => new Promise((resolve) => void forward().on('response', (result) => resolve(result.resume()))), () => response.destroy());
  } else {
    const forwarded = forward().on('response', (result) => result.pipe(response.writeHead(result.statusCode ?? 502, result.headers)));
    response.on('close', () => forwarded.destroy());
  }
});
const linkPort = await listen(link);
const nginx = await startNginx(linkPort, '2s');

before(() => ask('n1', 'PUT', '/v1/history', '{"enabled":true}'));

after(async () => {
  await browser.close();
  nginx.stop();
  link.close().closeAllConnections();
});

/**
 * Every write: the steps that send it, and the text that shows its success.
 *
 * @type {Record<string, { write: (tab: Tab) => Promise<void>, success: RegExp }>}
 */
const WRITES = {
  saved: { write: (tab) => tab.edit('mine').then(() => tab.button('Save').click()), success: /\(version 3\)/ },
  deleted: { write: (tab) => tab.button('Delete').click().then(() => tab.button('Confirm delete').click()), success: /This key does not exist/ },
  restored: {
    async write(tab) {
      await tab.openVersion('first');
      await tab.button('Restore this version').click();
      await tab.button('Confirm restore').click();
    },
    success: /Restored the value/,
  },
};

/**
 * @param {string} key
 * @param {string} [origin]
 */
async function prepare(key, origin = nginx.tlsOrigin) {
  await put(key, 'first');
  await put(key, 'second');
  return openKey(origin, key);
}

for (const [verb, { write, success }] of Object.entries(WRITES)) {
  test(`${verb}, although nginx responds with its 504 page`, async () => {
    const tab = await prepare(`timeout-${verb}`);
    fault = (apply) => apply();
    const response = tab.page.waitForResponse(/method=/);
    await write(tab);
    assert.match(await (await response).text(), /504 Gateway Time-out[^]*nginx/);
    await tab.page.getByText(success).waitFor();
    await tab.button('Confirm delete').waitFor({ state: 'detached' });
    assert.deepEqual(await tab.denials(), []);
    await tab.close();
  });

  test(`possibly ${verb}, if another client writes before nginx responds with its 502 page`, async () => {
    const key = `replaced-${verb}`;
    const tab = await prepare(key);
    fault = (apply, disconnect) => apply().then(() => put(key, 'theirs')).then(disconnect);
    await write(tab);
    await tab.page.getByText(`may or may not have been ${verb}: the server returned status 502. The key has changed since.`).waitFor();
    assert.deepEqual(await tab.denials(), []);
    assert.equal(await valueOf(key), 'theirs');
    await tab.close();
  });

  test(`${verb} once, if the connection breaks and the browser sends the write again`, async () => {
    const key = `resent-${verb}`;
    const tab = await prepare(key, `http://127.0.0.1:${linkPort}`);
    fault = (apply, disconnect) => apply().then(disconnect);
    await write(tab);
    await tab.page.getByText(success).waitFor();
    await tab.button('Confirm delete').waitFor({ state: 'detached' });
    assert.deepEqual(await tab.denials(), []);
    assert.equal((await ask('n1', 'GET', `/v1/versions?key=${key}`)).items.length, 3);
    await tab.close();
  });
}

for (const isReplaced of [false, true]) {
  test(`a retry is not reported as failed if the first save arrives late${isReplaced ? ', and is replaced' : ''}`, async () => {
    const key = `late-${isReplaced}`;
    const tab = await prepare(key);
    /** @type {Promise<() => Promise<unknown>>} */
    const delayed = new Promise((resolve) => void (fault = resolve));
    await tab.edit('mine');
    await tab.button('Save').click();
    await tab.page.getByText('The value may or may not have been saved: the server returned status 504.').waitFor();
    await (await delayed)();
    if (isReplaced) {
      await put(key, 'theirs');
    }
    await tab.button('Save').click();
    await (isReplaced ? tab.page.getByText('the outcome of an earlier attempt is unknown').waitFor() : tab.showsStored('mine'));
    assert.deepEqual(await tab.denials(), []);
    assert.equal(await valueOf(key), isReplaced ? 'theirs' : 'mine');
    await tab.close();
  });
}

test('a page with status 200 in place of the response leaves the outcome unknown', async () => {
  const tab = await prepare('portal');
  await tab.page.route(/method=/, (route) => route.fulfill({ contentType: 'text/html', body: '<h1>Log in</h1>' }));
  await tab.edit('mine');
  await tab.button('Save').click();
  await tab.page.getByText('may or may not have been saved').waitFor();
  assert(await tab.editor.isEditable());
  await tab.close();
});

test('a rejection by the server is definite, until the next attempt starts', async () => {
  const tab = await prepare('rejected');
  await tab.edit('mine');
  await put('rejected', 'theirs');
  await tab.button('Save').click();
  await tab.button('Overwrite with my value').waitFor();
  assert.deepEqual(await tab.denials(), ['Not saved']);
  const sent = new Promise((resolve) => void (fault = resolve));
  await tab.button('Overwrite with my value').click();
  await sent;
  assert(await tab.page.getByText('Not saved').isHidden());
  await tab.close();
});
