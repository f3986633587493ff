/** End-to-end tests of the dashboard, in a browser and against a real cluster. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { browser, fitsItsWidth, isAccessible, open } from './browser.js';
import { ask, cluster, put, roles, urlOf, valueOf } from './cluster.js';
import { checkBinaryKeys } from './binary-keys.js';
import { checkBrokenJson } from './broken-json.js';
import { checkFailedPreVote } from './failed-pre-vote.js';
import { checkCommands, checkFindings } from './findings.js';
import { checkHiddenPage } from './hidden-page.js';
import { checkLockHistory } from './lock-history.js';
import { checkLockPages, checkPrefixHistory, checkStepDown } from './lock-list.js';
import { checkFailedRequests, checkOutdatedData } from './outdated-data.js';
import { checkScrolling } from './scrolling.js';
import { checkServerTable } from './server-table.js';
import { checkUnsavedEdits } from './unsaved-edits.js';
import { checkVersions } from './versions.js';
import { checkDrains, checkShares } from './worker-groups.js';

const NASTY = '<img src=x onerror="alert(1)"><script>alert(2)</script>';
/** Contains no slash, because the key list would show the part before a slash as a folder. */
const NASTY_KEY = '<img src=x onerror=alert(3)>';
const VIEWS = ['#cluster', '#keys', '#locks'];

/** @type {string} The ID of a follower. The tests use a follower, so that they also cover forwarding to the leader. */
let follower;

before(async () => {
  const { leader, followers } = await roles();
  follower = followers[0] ?? '';
  await put('app/greeting', 'hello');
  await put('app/db/url', 'postgres://10.0.0.7/app');
  await put('flags', '{"dark": true}');
  await put('photo', Uint8Array.from([0xff, 0xd8, 0xff, 0xe0, 0, 16]));
  await put(NASTY_KEY, NASTY);
  const lock = (/** @type {string} */ name, /** @type {string} */ value, more = '') => ask(leader, 'POST', `/v1/locks/${encodeURIComponent(name)}${more}`, JSON.stringify({ ttl: '10m', value }));
  await lock('jobs/nightly', '10.0.0.7:8080');
  await lock('jobs/nightly', '10.0.0.8:8080', '?queue');
  await lock('jobs/nightly', NASTY, '?queue');
  await lock(NASTY, NASTY);
});

after(() => browser.close());

test('the first view says who leads, what may fail, and how leadership went', async () => {
  const { leader } = await roles();
  const { page, picture, close } = await open(`${urlOf(follower)}/ui/`);
  await page.getByRole('heading', { name: `${leader} is the leader` }).waitFor();
  await page.getByText('All 3 servers are up. The cluster can tolerate 1 voter failure.').waitFor();
  await page.getByText(/^since .*, in term \d+$/).waitFor();
  assert.equal(await page.locator('.servers tbody tr').count(), 3);
  assert.match(await page.locator('.servers tr.leads').innerText(), new RegExp(`^${leader}`));
  const current = page.locator('.timeline > li', { hasText: 'current leader' });
  assert.match(await current.innerText(), /was (re-)?elected|took over/);
  await current.locator('summary', { hasText: 'Votes' }).first().click();
  await page.getByText(/voted for|would vote for|No votes/).first().waitFor();
  await put('app/counted', '1');
  await page.waitForFunction(() => Number(document.querySelector('.figure b')?.textContent) > 0);
  assert.match(await page.locator('.figure').first().innerText(), /p99\s*≤ [\d.]+ m?s/);
  await isAccessible(page);
  await picture('cluster');
  await close();
});

test('a failed pre-vote does not hide when the leader was elected', () => checkFailedPreVote(follower));

test('findings are listed one by one, the most urgent first', () => checkFindings(follower));

test('commands in findings are code, and wrap only between words', () => checkCommands(follower));

test('every view reports outdated data within 5 s, and recovers', () => checkOutdatedData(follower));

test('a rejected request or a broken response is reported, and polling continues', () => checkFailedRequests(follower));

test('the header and the tab name the cluster', async () => {
  const { page, close } = await open(`${urlOf(follower)}/ui/#locks`);
  const { clusterId } = await ask(follower, 'GET', '/version');
  await page.getByRole('banner').getByText(`cluster: ${clusterId}`).waitFor();
  assert.equal(await page.title(), `Locks · ${clusterId} · Balsa`);
  await close();
});

test('the table of servers says whether quota or disk limits the space, and fits a phone', () => checkServerTable(follower));

test('unsaved edits are discarded only after confirmation', () => checkUnsavedEdits(follower));

test('invalid JSON replaces valid JSON only after a warning', () => checkBrokenJson(follower));

test('a long list of keys keeps its scroll position', () => checkScrolling(follower));

test('keys are browsed, changed through any server, and watched', async () => {
  const { page, picture, close } = await open(`${urlOf(follower)}/ui/#keys`);
  await page.getByRole('link', { name: 'app/' }).click();
  await page.getByRole('link', { name: 'greeting hello' }).click();
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('New value').fill('hello\nworld');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.locator('pre.value', { hasText: 'world' }).waitFor();
  assert.equal(await valueOf('app/greeting'), 'hello\nworld');
  await put('app/later', 'from elsewhere');
  await page.locator('.feed li', { hasText: 'from elsewhere' }).waitFor();
  await page.locator('.keys li', { hasText: 'from elsewhere' }).waitFor();
  await isAccessible(page);
  await picture('keys');
  await page.getByRole('button', { name: 'Delete' }).click();
  await page.getByRole('button', { name: 'Confirm delete' }).click();
  await page.getByText('This key does not exist.').waitFor();
  await close();
});

test('the versions of a key are compared and restored', () => checkVersions(follower));

test('a binary key is edited and deleted, and a key that looks like it is not', () => checkBinaryKeys(follower));

test('a page that nobody looks at costs its server nothing', () => checkHiddenPage(follower));

test('a change that somebody else overtook is shown, and nothing is replaced unseen', async () => {
  await put('raced', 'first');
  const { page, picture, close } = await open(`${urlOf(follower)}/ui/#keys?key=raced`);
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('New value').fill('mine');
  await put('raced', 'theirs');
  await page.getByText('This key changed while you were editing it.').waitFor();
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByText('Not saved: another client changed the key.').waitFor();
  assert.deepEqual(await page.locator('.diff > *').allInnerTexts(), ['- theirs', '+ mine']);
  assert.equal(await page.getByLabel('New value').inputValue(), 'mine');
  assert.equal(await valueOf('raced'), 'theirs');
  await isAccessible(page);
  await picture('overtaken');
  await put('raced', 'theirs again');
  await page.getByRole('button', { name: 'Overwrite with my value' }).click();
  await page.locator('pre.value', { hasText: 'theirs again' }).waitFor();
  assert.equal(await valueOf('raced'), 'theirs again');
  await page.getByRole('button', { name: 'Overwrite with my value' }).click();
  await page.locator('pre.value:not(.diff)', { hasText: 'mine' }).waitFor();
  assert.equal(await valueOf('raced'), 'mine');
  await close();
});

test('a key keeps its lease and its line ends when its value is edited', async () => {
  const { leader } = await roles();
  const { lease } = await ask(leader, 'PUT', '/v1/kv/leased?ttl=10m', 'one\r\ntwo');
  const { page, close } = await open(`${urlOf(follower)}/ui/#keys?key=leased`);
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('New value').press('Control+End');
  await page.keyboard.type('!');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.locator('pre.value', { hasText: 'two!' }).waitFor();
  const now = await ask(leader, 'GET', '/v1/kv/leased');
  assert.deepEqual([now.value, now.lease], ['one\r\ntwo!', lease]);
  await close();
});

test('what users stored stays text, and bytes are shown as bytes', async () => {
  const { page, picture, close } = await open(`${urlOf(follower)}/ui/#keys`);
  await page.getByRole('link', { name: NASTY_KEY }).click();
  await page.locator('pre.value', { hasText: NASTY }).waitFor();
  assert.equal(await page.locator('main :is(img, script)').count(), 0);
  await page.getByRole('link', { name: /^photo/ }).click();
  await page.getByText('ff d8 ff e0 00 10').waitFor();
  assert.equal(await page.getByRole('button', { name: 'Edit' }).count(), 0);
  await page.getByRole('link', { name: 'Locks' }).click();
  await page.getByRole('heading', { name: NASTY }).waitFor();
  assert.deepEqual(await page.locator('.locks li', { hasText: 'jobs/nightly' }).locator('.queue li').allInnerTexts(), ['10.0.0.8:8080', NASTY]);
  assert.equal(await page.locator('main :is(img, script)').count(), 0);
  const made = await page.evaluate(() => {
    try {
      document.body.innerHTML = '<p>';
      return 'made';
    } catch {
      return 'refused';
    }
  });
  assert.equal(made, 'refused', 'the page could make HTML of a text');
  await isAccessible(page);
  await picture('locks');
  await close(/TrustedHTML/);
});

test('the timeline of a lock shows how each holder ended', () => checkLockHistory(follower));

test('a long list of locks has pages, a total and a count for each holder', () => checkLockPages(follower));

test('the history of a prefix has pages, and begins at a chosen time', () => checkPrefixHistory(follower));

test('a step-down affects only the holder that the user saw', () => checkStepDown(follower));

test('a group shows its workers, their shares and its unsettled partitions', () => checkShares(follower));

test('a worker is drained, and the last one only after a warning', () => checkDrains(follower));

test('all of it works by keyboard', async () => {
  const { page, picture, close } = await open(`${urlOf(follower)}/ui/`);
  await page.getByRole('heading', { name: /is the leader/ }).waitFor();
  await page.keyboard.press('?');
  await page.getByRole('dialog').waitFor();
  await isAccessible(page);
  await picture('help');
  await page.keyboard.press('Escape');
  await page.keyboard.press('2');
  await page.getByLabel('Key prefix').waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type('typed/key');
  await page.keyboard.press('Escape');
  await page.keyboard.press('n');
  await page.getByRole('button', { name: 'Create key' }).waitFor();
  await page.getByRole('button', { name: 'Create key' }).press('Enter');
  await page.keyboard.type('by hand');
  await page.keyboard.press('Control+Enter');
  await page.locator('pre.value', { hasText: 'by hand' }).waitFor();
  await page.keyboard.press('Escape');
  await page.locator('.detail-pane').waitFor({ state: 'detached' });
  await page.locator('.keys li').first().waitFor();
  await page.keyboard.press('j');
  await page.keyboard.press('j');
  await page.keyboard.press('Enter');
  await page.waitForFunction(() => location.hash.length > '#keys?'.length);
  assert.equal(await valueOf('typed/key'), 'by hand');
  await close();
});

test('it fits a phone', async () => {
  const { page, picture, close } = await open(`${urlOf(follower)}/ui/`, { viewport: { width: 360, height: 740 } });
  for (const view of [...VIEWS, `#keys?key=${encodeURIComponent(NASTY_KEY)}`]) {
    await page.goto(`${urlOf(follower)}/ui/${view}`);
    await page.locator('.timeline li, .keys li, .locks li').first().waitFor();
    await fitsItsWidth(page);
    await picture(`phone-${VIEWS.indexOf(view)}`);
  }
  await isAccessible(page);
  await close();
});

test('a leader is killed while the page is open, then another server', async () => {
  const { leader, followers } = await roles();
  const [own = '', other = ''] = followers;
  const { page, picture, close } = await open(`${urlOf(own)}/ui/`);
  await page.getByRole('heading', { name: `${leader} is the leader` }).waitFor();
  await cluster('kill', leader);
  await page.getByRole('heading', { name: new RegExp(`^(${own}|${other}) is the leader`) }).waitFor();
  await page.getByText(`${leader} is down. The cluster can tolerate no more voter failures.`).waitFor();
  await page.locator('.timeline li', { hasText: `took over from ${leader}` }).waitFor();
  await picture('one-away');
  await cluster('kill', other);
  await page.getByRole('heading', { name: 'No leader' }).waitFor();
  await page.getByText('There is no leader. Voters up: 1 of 3; needed: 2.').waitFor();
  assert.match(await page.locator('.findings li').first().innerText(), /^the cluster: /);
  assert.equal(await page.locator('.findings li', { hasText: /^n\d: no response/ }).count(), 2);
  await isAccessible(page);
  await picture('nobody-leads');
  await page.getByRole('link', { name: 'Keys' }).click();
  await page.getByText('This server cannot reach a leader.').waitFor();
  await picture('stale-keys');
  await page.getByRole('link', { name: 'Cluster', exact: true }).click();
  await cluster('restart', leader);
  await cluster('restart', other);
  await page.getByText('All 3 servers are up.').waitFor({ timeout: 20_000 });
  await close();
});

test('where access is limited the page shows what its token may see', async () => {
  const { leader } = await roles();
  const { token: operator } = await ask(leader, 'PUT', '/v1/access', '{"enabled":true}');
  const as = { Authorization: `Bearer ${operator}` };
  try {
    await ask(leader, 'PUT', '/v1/roles/app', '{"grants":[{"prefix":"app/","rights":["read"]}]}', as);
    await ask(leader, 'PUT', '/v1/users/app', '{"roles":["app"]}', as);
    const { token } = await ask(leader, 'POST', '/v1/users/app/tokens', null, as);
    const { page, picture, close } = await open(`${urlOf(leader)}/ui/#keys`);
    await isAccessible(page);
    await picture('sign-in');
    await page.getByLabel('Token').fill('wrong');
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByText('This token is not valid.').waitFor();
    await page.getByLabel('Token').fill(token);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByText('You can read keys with these prefixes:').waitFor();
    assert.deepEqual(await page.locator('.keys li').allInnerTexts(), ['app/']);
    await page.locator('.keys a').click();
    await page.getByRole('link', { name: /^later/ }).click();
    await page.getByText('You have read-only access to this key.').waitFor();
    await page.getByRole('link', { name: 'Locks' }).click();
    await page.getByText('No lock is held under “app/”. Only locks that you have permission to view are shown.').waitFor();
    await page.getByRole('link', { name: 'Cluster', exact: true }).click();
    await page.getByText('You do not have permission to view cluster details.').waitFor();
    assert.equal(await page.locator('.headline').getAttribute('data-tone'), 'risk');
    await isAccessible(page);
    await picture('limited');
    const elsewhere = await page.context().newPage();
    await elsewhere.goto(`${urlOf(leader)}/ui/`);
    await elsewhere.getByLabel('Token').waitFor();
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByLabel('Token').waitFor();
    await close();
  } finally {
    await ask(leader, 'PUT', '/v1/access', '{"enabled":false}', as);
  }
});
