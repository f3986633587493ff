/** Tests that open views follow changes of permissions and of the history, and handle unusual names, queues and tokens. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { browser, isAccessible, open } from './browser.js';
import { ask, until, urlOf } from './cluster.js';

const UI = `${urlOf('n1')}/ui/`;
let operator = '';

/**
 * @param {string} method
 * @param {string} target
 * @param {string | object | null} [body]
 */
function operate(method, target, body = null) {
  return ask('n1', method, target, body && (typeof body === 'string' ? body : JSON.stringify(body)), { Authorization: `Bearer ${operator}` });
}

/**
 * @param {string} user
 * @param {string[]} rights the permissions for the prefix `app/`
 */
function grant(user, ...rights) {
  return operate('PUT', `/v1/roles/${user}`, { grants: rights.length > 0 ? [{ prefix: 'app/', rights }] : [] });
}

/**
 * @param {string} user
 * @param {string[]} rights
 */
async function createUser(user, ...rights) {
  await grant(user, ...rights);
  await operate('PUT', `/v1/users/${user}`, { roles: [user] });
  return (await operate('POST', `/v1/users/${user}/tokens`)).token;
}

/**
 * @param {string} token
 * @param {string} view
 */
async function signIn(token, view) {
  await operate('GET', '/v1/history'); // Waits until the server knows the token.
  const tab = await open(`${UI}#${view}`);
  await tab.page.getByLabel('Token').fill(token);
  await tab.page.getByRole('button', { name: 'Sign in' }).click();
  return { ...tab, button: (/** @type {string} */ name) => tab.page.getByRole('button', { name, exact: true }) };
}

/**
 * Asserts that the page requests nothing but its permissions for two polls.
 *
 * @param {import('playwright-core').Page} page
 */
async function requestsNoData(page) {
  await page.waitForRequest('**/v1/access');
  /** @type {string[]} */
  const paths = [];
  page.on('request', (request) => paths.push(new URL(request.url()).pathname));
  await until(async () => paths.length >= 2);
  assert.deepEqual([...new Set(paths)], ['/v1/access']);
}

before(async () => {
  operator = (await ask('n1', 'PUT', '/v1/access', '{"enabled":true}')).token;
  await operate('PUT', '/v1/history', { enabled: true });
  await operate('PUT', '/v1/kv/app/color', 'blue');
});

after(() => browser.close());

test('a key follows the permissions, and is not requested while it is forbidden', async () => {
  const { page, button, close } = await signIn(await createUser('ann', 'read'), 'keys?prefix=app/&key=app/color');
  await page.getByText('You have read-only access').waitFor();
  await grant('ann', 'read', 'write');
  await button('Edit').waitFor();
  await grant('ann');
  await page.getByText('You do not have permission to read any keys.').waitFor();
  await requestsNoData(page);
  assert.doesNotMatch(await page.locator('main').innerText(), /blue|outdated/);
  await grant('ann', 'read');
  await page.locator('pre.value', { hasText: 'blue' }).waitFor();
  await close();
});

test('locks and their history follow the permissions', async () => {
  await operate('POST', '/v1/locks?name=app/job', { ttl: '10m', value: 'host-1' });
  const token = await createUser('bob');
  for (const view of ['locks', 'locks?name=app/job']) {
    const { page, close } = await signIn(token, view);
    await page.getByText('You do not have permission to view').waitFor();
    await grant('bob', 'lock');
    await page.getByText('host-1').waitFor();
    await grant('bob');
    await page.getByText('You do not have permission to view').waitFor();
    await requestsNoData(page);
    await close();
  }
});

test('a change of permissions does not discard an edit', async () => {
  const { page, button, close } = await signIn(await createUser('cy', 'read', 'write'), 'keys?prefix=app/&key=app/color');
  await button('Edit').click();
  await page.getByLabel('New value').fill('draft');
  await grant('cy');
  await page.getByText('Your permissions or the cluster have changed.').waitFor();
  await requestsNoData(page);
  assert.equal(await page.getByLabel('New value').inputValue(), 'draft');
  await button('Cancel').click();
  await page.getByText('You do not have permission to read any keys.').waitFor();
  await close();
});

test('a user with only the write permission sets and deletes a key', async () => {
  await operate('PUT', '/v1/kv/app/secret', 'old');
  const { page, button, picture, close } = await signIn(await createUser('di', 'write'), 'keys');
  await page.locator('.keys').getByRole('link', { name: 'app/' }).waitFor();
  await page.getByLabel('Key prefix').fill('app/secret');
  await button('Open or create').click();
  await button('Set value').click();
  await page.locator('#editor').fill('new');
  await button('Save').click();
  await page.getByText('Saved.').waitFor();
  assert.equal((await operate('GET', '/v1/kv/app/secret')).value, 'new');
  await isAccessible(page);
  await picture('write-only');
  await button('Delete').click();
  await button('Confirm delete').click();
  await page.getByText('Deleted.').waitFor();
  assert.deepEqual((await operate('GET', '/v1/kv?prefix=app/secret')).items, []);
  await close();
});

test('compacted versions disappear from every loaded page', async () => {
  const revisions = [];
  for (let i = 0; i < 30; i++) {
    revisions.push((await operate('PUT', '/v1/kv/password', `secret-${i}.`)).modRevision);
  }
  const { page, button, close } = await signIn(operator, 'keys?key=password');
  await button('Show older versions').click();
  await page.locator('.versions summary', { hasText: 'secret-0.' }).waitFor();
  for (const oldest of [5, 29]) {
    await page.locator('.versions summary', { hasText: `secret-${oldest}.` }).click();
    await page.locator('.versions del', { hasText: `secret-${oldest - 1}.` }).waitFor();
    await operate('POST', '/v1/history/compact', { revision: revisions[oldest] });
    await until(async () => !(await page.locator('.versions').innerText()).includes(`secret-${oldest - 1}.`));
    assert.equal(await page.locator('.versions li').count(), 30 - oldest);
    await page.getByText(`The history starts at revision ${revisions[oldest]}.`).waitFor();
  }
  await close();
});

test('a token that cannot be sent is not valid, also after a reload', async () => {
  for (const token of [`${operator}\u200b`, 'x'.repeat(20_000)]) {
    const { page, button, close } = await signIn(token, 'locks');
    await page.getByText('This token is not valid.').waitFor();
    await page.reload();
    await page.getByText('This token is not valid.').waitFor();
    await page.getByLabel('Token').fill(operator);
    await button('Sign in').click();
    await page.getByLabel('Lock name prefix').waitFor();
    await close();
  }
});

test('a key that ends in a slash has a name', async () => {
  await operate('PUT', '/v1/kv?key=folder/', 'value');
  const { page, close } = await signIn(operator, 'keys?prefix=folder/');
  assert.equal(await page.locator('.keys .name').textContent(), 'folder/');
  await close();
});

test('groups, drains and step-downs follow the permissions', async () => {
  await operate('PUT', '/v1/kv/partitions/mail/group/drained/a', 'x');
  await operate('PUT', '/v1/kv/partitions/secret/group/drained/a', 'x');
  await operate('POST', '/v1/locks?name=partitions/mail/cleanup', { ttl: '10m', value: 'host-2' });
  const token = await createUser('eve');
  const allow = (/** @type {string[]} */ ...rights) => operate('PUT', '/v1/roles/eve', { grants: [{ prefix: 'partitions/mail/', rights }] });
  await allow('read');
  const { page, button, close } = await signIn(token, 'partitions');
  await page.getByText('1 group of workers. Only groups that you have permission to view are shown.').waitFor();
  await page.getByRole('link', { name: 'mail' }).click();
  await page.getByText('absent, drained').waitFor();
  assert.equal(await button('End drain').count(), 0);
  await allow('read', 'write');
  await button('End drain').waitFor();
  await page.goto(`${UI}#locks`);
  await page.getByText('host-2').waitFor();
  assert.equal(await button('Ask to step down').count(), 0);
  for (const view of ['partitions?group=secret', 'locks?history=partitions/']) {
    await page.goto(`${UI}#${view}`);
    await page.getByText('You do not have permission to view').waitFor();
    await requestsNoData(page);
  }
  await close();
});

test('a long queue shows its total', async () => {
  for (let i = 0; i <= 13; i++) {
    await operate('POST', '/v1/locks?name=crowded&queue', { ttl: '10m' });
  }
  const { page, close } = await signIn(operator, 'locks?prefix=crowded');
  await page.getByText('Showing the first 10 of 13 waiters.').waitFor();
  assert.equal(await page.locator('.queue li').count(), 10);
  await close();
});

test('an unknown view shows the cluster', async () => {
  const { page, close } = await signIn(operator, 'constructor');
  assert.match(await page.getByRole('heading', { name: /leader/ }).innerText(), /^n\d is the leader$/);
  await close();
});

test('the feed resumes when its permission returns, even if the view is not rebuilt', async () => {
  const { page, button, close } = await signIn(await createUser('ed', 'read', 'write', 'watch'), 'keys?prefix=app/&key=app/color');
  await page.getByText('no changes yet').waitFor();
  await button('Edit').click();
  await page.getByLabel('New value').fill('draft'); // Prevents the rebuild.
  await grant('ed', 'read', 'write');
  await page.getByText('you do not have permission to watch these keys').waitFor();
  await grant('ed', 'read', 'write', 'watch');
  await page.getByText('no changes yet').waitFor();
  await operate('PUT', '/v1/kv/app/later', 'resumed');
  await page.locator('.feed li', { hasText: 'resumed' }).waitFor();
  await close();
});

test('the feed reports that it shows only the latest changes', async () => {
  const { page, close } = await signIn(operator, 'keys?prefix=many/');
  await page.getByText('no changes yet').waitFor();
  await Promise.all(Array.from({ length: 30 }, (_, i) => operate('PUT', `/v1/kv/many/${i}`, 'value')));
  await page.getByText('30 since you opened this view', { exact: true }).waitFor();
  await operate('PUT', '/v1/kv/many/last', 'value');
  await page.getByText('the latest 30 of 31 since you opened this view').waitFor();
  assert.equal(await page.locator('.feed li').count(), 30);
  await close();
});

test('the timeline reports that it shows only the latest elections', async () => {
  const { elections: [election] } = await operate('GET', '/v1/cluster/elections');
  const { page, button, close } = await signIn(operator, 'locks');
  await page.route(/\/v1\/cluster\/elections\?/, (route) => {
    const length = Number(new URL(route.request().url()).searchParams.get('limit'));
    return route.fulfill({ json: { elections: Array.from({ length }, (_, i) => ({ ...election, term: 2_000 - i })), unreachable: [] } });
  });
  await page.getByRole('link', { name: 'Cluster', exact: true }).click();
  for (const shown of [8, 100]) {
    await until(async () => (await page.locator('.timeline > li').count()) === shown);
    assert.equal(await page.getByText('Showing the latest').count(), 0);
    await button('Show earlier elections').click();
  }
  await page.getByText('Showing the latest 1,000 elections.').waitFor();
  await close();
});

// Keep this test last, because it disables authentication.
test('the sign-in form disappears when authentication is disabled', async () => {
  const [fresh, rejected] = [await open(`${UI}#locks`), await signIn('wrong', 'locks')];
  await fresh.page.getByText('This cluster requires authentication.').waitFor();
  await rejected.page.getByText('This token is not valid.').waitFor();
  await fresh.page.getByLabel('Token').fill('half typed');
  await requestsNoData(fresh.page);
  assert.equal(await fresh.page.getByLabel('Token').inputValue(), 'half typed');
  await operate('PUT', '/v1/access', { enabled: false });
  for (const { page, close } of [fresh, rejected]) {
    await page.getByLabel('Lock name prefix').waitFor();
    await close();
  }
});
