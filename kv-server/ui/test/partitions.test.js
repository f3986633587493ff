/** Tests the dashboard of a server that is partitioned from the others, is paused, or is replaced. */

import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { browser, open } from './browser.js';
import { ask, put, roles, until, urlOf, valueOf } from './cluster.js';
import { openKey } from './key-page.js';
import { startNginx } from './nginx.js';
import { isReady, leaderOf, partition, signal, startCluster, stopCluster } from './relayed-cluster.js';

/** How long a server stays paused after a change. Twice the error that its lock history may have. */
const PAUSE_MILLIS = 6_000;

const isolate = (/** @type {string} */ id) => partition((from, to) => from === id || to === id);

async function heal() {
  partition(() => false);
  await isReady();
}

before(startCluster);
afterEach(heal);

after(async () => {
  await browser.close();
  await stopCluster();
});

for (const isProxied of [false, true]) {
  test(`a follower forwards a save and receives nothing more${isProxied ? ', behind nginx' : ''}`, async (context) => {
    const { leader, followers: [own = ''] } = await roles();
    const key = `deaf-${isProxied}`;
    await put(key, 'first');
    const nginx = isProxied ? await startNginx(Number(new URL(urlOf(own)).port), '2s') : null;
    context.after(() => nginx?.stop());
    const tab = await openKey(nginx?.origin ?? urlOf(own), key);
    await tab.edit('warm'); // Opens the connection for forwarding.
    await tab.button('Save').click();
    await tab.showsStored('warm');
    await tab.edit('mine');
    await tab.page.route(/method=/, (route) => {
      partition((_, to) => to === own);
      return route.continue();
    }, { times: 1 });
    await tab.button('Save').click();
    await tab.page.getByText('The value may or may not have been saved').waitFor();
    assert.equal((await ask(leader, 'GET', `/v1/kv/${key}`)).value, 'mine');

    // The server rejects the retry, which says nothing about the first attempt.
    await until(async () => (await leaderOf(own)) === null);
    await tab.button('Save').click();
    await tab.button('Save').click({ trial: true });
    await heal();
    await tab.button('Save').click();
    await tab.showsStored('mine');
    assert.deepEqual(await tab.denials(), []);
    assert.equal((await ask(leader, 'GET', `/v1/kv/${key}`)).version, 3);
    await tab.close();
  });
}

test('a leader is partitioned during a delete, and then rejects writes', async () => {
  const { leader } = await roles();
  await put('doomed', 'first');
  await put('edited', 'first');
  const [deleting, saving] = [await openKey(urlOf(leader), 'doomed'), await openKey(urlOf(leader), 'edited')];
  await saving.edit('mine');
  await deleting.button('Delete').click();
  await deleting.page.route(/method=/, (route) => {
    isolate(leader);
    return route.continue();
  });
  await deleting.button('Confirm delete').click();
  await deleting.page.getByText('The key may or may not have been deleted').waitFor();
  await saving.page.getByText('This server cannot reach a leader.').waitFor();
  await saving.button('Save').click();
  await saving.page.getByText('may or may not have been saved').waitFor();
  await heal();
  await deleting.page.locator('.view:not(.outdated)').waitFor();
  assert.deepEqual([...await deleting.denials(), ...await saving.denials()], []);
  assert.equal(await valueOf('edited'), 'first');
  await deleting.close();
  await saving.close();
});

for (const role of ['follower', 'leader']) {
  test(`a paused ${role} does not show the time at which it learned of a change`, async () => {
    const { leader, followers: [follower = '', other = ''] } = await roles();
    const own = role === 'leader' ? leader : follower;
    const lock = `/v1/locks?name=${role}`;
    const { fence } = await ask(leader, 'POST', lock, '{"ttl":"10m","value":"old"}');
    const { page, close } = await open(`${urlOf(own)}/ui/#keys?prefix=${role}`);
    await page.getByText('no changes yet').waitFor();
    signal(own, 'SIGSTOP');
    let written;
    try {
      await until(async () => ![own, null].includes(await leaderOf(other)));
      await ask(other, 'DELETE', `${lock}&fence=${fence}`);
      await ask(other, 'POST', lock, '{"ttl":"10m","value":"new"}');
      written = { at: Date.now(), ...await ask(other, 'PUT', `/v1/kv/${role}`, 'value') };
      await sleep(PAUSE_MILLIS);
    } finally {
      signal(own, 'SIGCONT');
    }
    const { holders: [current, former] } = await ask(own, 'GET', `/v1/lock-history?name=${role}`);
    for (const time of [current.start, former.end]) {
      assert(time === null || Date.parse(time) - written.at < PAUSE_MILLIS / 2, `${time} is ${Date.parse(time) - written.at} ms late`);
    }
    assert.equal(await page.locator('.feed li > :first-child').innerText(), `revision ${written.modRevision}`);
    await page.goto(`${urlOf(own)}/ui/#locks?name=${role}`);
    await page.getByText(current.start === null ? 'Since an unknown time' : /^Since \d/).waitFor();
    await close();
  });
}

test('an open page follows a replaced cluster', async () => {
  const uuid = async () => (await ask('n1', 'GET', '/version')).clusterUuid;
  const { page, close } = await open(`${urlOf('n1')}/ui/#keys`);
  const former = await uuid();
  await page.getByText(`Cluster UUID: ${former}`).waitFor();
  await stopCluster();
  await startCluster();
  assert.notEqual(await uuid(), former);
  await page.getByText(`Cluster UUID: ${await uuid()}`).waitFor();
  await page.getByText('no changes yet').waitFor();
  await put('new', 'in the new cluster');
  await page.locator('.feed li', { hasText: 'in the new cluster' }).waitFor();
  await close();
});
