/**
 * Tests every view, for each kind of user, against a cluster without a leader, a dead server and recovery. The pages stay open
 * throughout, and each test continues from the state that the previous one left.
 */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { browser, fitsItsWidth, isAccessible, open } from './browser.js';
import { ask, cluster, until, urlOf } from './cluster.js';

/** The server whose dashboard is open. */
const OWN = 'n1';
const KEY = 'app/color';
const LOCK = 'app/job';
const NO_LEADER = 'This server cannot reach a leader.';
const DEAD = 'Could not update this view: the server is not responding.';
/** Matches the phrases that present data as current. */
const CLAIMS = /is the leader|servers are up|current|(is|are) held|Expires in/;

/** The roles of the restricted users. One of the single keys is too long for a lock name. */
const GRANTS = {
  prefix: [{ prefix: 'app/', rights: ['read', 'watch'] }],
  single: [{ key: KEY, rights: ['read', 'write'] }, { key: LOCK, rights: ['lock'] }, { key: 'x'.repeat(300), rights: ['read'] }],
  none: [],
};

/**
 * The matrix of users and views. In `shows`, VALUE stands for the key's value and for the lock's holder, which change together.
 * The Cluster view reports a missing leader as current information, so it needs no warning for that.
 *
 * @type {{ user: string, view: string, shows: string[] }[]}
 */
const MATRIX = [
  { user: 'operator', view: 'cluster', shows: ['is the leader', 'current leader'] },
  { user: 'operator', view: 'keys?prefix=app/', shows: ['VALUE', 'Live changes'] },
  { user: 'operator', view: `keys?key=${KEY}`, shows: ['VALUE', 'Edit', 'current VALUE'] },
  { user: 'operator', view: 'keys?key=app/missing', shows: ['This key does not exist.'] },
  { user: 'operator', view: 'locks', shows: ['2 locks are held.', 'VALUE'] },
  { user: 'operator', view: `locks?name=${LOCK}`, shows: ['VALUE current holder'] },
  { user: 'prefix', view: 'cluster', shows: ['is the leader', 'You do not have permission to view cluster details.'] },
  { user: 'prefix', view: 'keys?prefix=app/', shows: ['VALUE', 'Live changes'] },
  { user: 'prefix', view: `keys?key=${KEY}`, shows: ['VALUE', 'You have read-only access', 'current VALUE'] },
  { user: 'prefix', view: 'locks', shows: ['2 locks are held under “app/”.', 'VALUE'] },
  { user: 'prefix', view: `locks?name=${LOCK}`, shows: ['VALUE current holder'] },
  { user: 'single', view: 'cluster', shows: ['is the leader', 'You do not have permission to view cluster details.'] },
  { user: 'single', view: `keys?key=${KEY}`, shows: ['You can read these keys:', 'VALUE', 'Edit', 'current VALUE'] },
  { user: 'single', view: `keys?prefix=${KEY}&key=${KEY}`, shows: ['You can read these keys:', 'VALUE', 'Edit'] },
  { user: 'single', view: 'locks', shows: ['1 lock is held with the name', 'VALUE'] },
  { user: 'single', view: `locks?name=${LOCK}`, shows: ['VALUE current holder'] },
];

/** @typedef {Awaited<ReturnType<typeof open>>} Tab */
/** @type {((typeof MATRIX)[number] & Tab)[]} */
const tabs = [];
/** @type {Record<string, string>} */
const tokens = {};
let fence = 0;

/**
 * @param {string} method
 * @param {string} target
 * @param {string | object | null} [body]
 */
function operate(method, target, body = null) {
  return ask('n2', method, target, body && (typeof body === 'string' ? body : JSON.stringify(body)), { Authorization: `Bearer ${tokens.operator}` });
}

/** @param {string} value the key's new value, and the lock's new holder */
async function change(value) {
  await operate('PUT', `/v1/kv/${KEY}`, value);
  if (fence > 0) {
    await operate('DELETE', `/v1/locks?name=${LOCK}&fence=${fence}`);
  }
  ({ fence } = await operate('POST', `/v1/locks?name=${LOCK}`, { ttl: '1h', value }));
}

/**
 * @param {string} user
 * @param {string} view
 */
async function openAs(user, view) {
  const tab = await open('about:blank');
  await tab.page.addInitScript((token) => sessionStorage.setItem('balsa.token', token), tokens[user] ?? '');
  await tab.page.goto(`${urlOf(OWN)}/ui/#${view}`);
  return tab;
}

/**
 * Waits until the visible text of a page has all the phrases and does not match `never`.
 *
 * @param {Tab} tab
 * @param {string[]} phrases
 * @param {RegExp} never
 */
async function shows({ page }, phrases, never) {
  let text = '';
  await until(async () => {
    text = (await page.locator('main').innerText()).replace(/\s+/g, ' ');
    return phrases.every((phrase) => text.includes(phrase)) && !never.test(text);
  }).catch((cause) => {
    throw new Error(`expected ${JSON.stringify(phrases)} without ${never}, but the page shows: ${text}`, { cause });
  });
}

/**
 * Checks each page in a subtest, and takes its screenshots.
 *
 * @param {import('node:test').TestContext} context
 * @param {string} state
 * @param {(tab: (typeof tabs)[number]) => Promise<void>} check
 */
async function everyTab(context, state, check) {
  await Promise.all(tabs.map((tab) => context.test(`${tab.user}: #${tab.view}`, () => check(tab))));
  for (const [i, tab] of tabs.entries()) {
    await fitsItsWidth(tab.page);
    await tab.picture(`${state}-${i}`);
  }
}

/** @param {string} value */
const isCurrent = (value) => (/** @type {(typeof tabs)[number]} */ tab) => shows(
  tab, tab.shows.map((phrase) => phrase.replace('VALUE', value)), /outdated|last known|Could not (load|update)|not responding|reconnecting|paused/i,
);

/**
 * @param {string} warning
 * @param {string} value
 * @param {string[]} clusterShows
 */
const isOutdated = (warning, value, clusterShows) => (/** @type {(typeof tabs)[number]} */ tab) => {
  const data = tab.shows.some((phrase) => phrase.includes('VALUE')) ? [value] : [];
  return shows(tab, tab.view === 'cluster' ? clusterShows : [warning, 'may be outdated', ...data], CLAIMS);
};

const together = { concurrency: true };

before(async () => {
  tokens.operator = (await ask(OWN, 'PUT', '/v1/access', '{"enabled":true}')).token;
  await operate('PUT', '/v1/history', { enabled: true });
  for (const [user, grants] of Object.entries(GRANTS)) {
    await operate('PUT', `/v1/roles/${user}`, { grants });
    await operate('PUT', `/v1/users/${user}`, { roles: [user] });
    tokens[user] = (await operate('POST', `/v1/users/${user}/tokens`)).token;
  }
  await operate('POST', `/v1/locks?name=${LOCK}2`, { ttl: '1h', value: 'neighbor' });
  await change('first-value');
  // A graceful stop saves the state, so the server has it when it later starts without a leader.
  await ask(OWN, 'GET', `/v1/kv/${KEY}`, null, { Authorization: `Bearer ${tokens.operator}` });
  await cluster('restart', OWN);
  for (const entry of MATRIX) {
    tabs.push({ ...entry, ...await openAs(entry.user, entry.view) });
  }
});

after(() => browser.close());

test('a healthy cluster', together, (context) => everyTab(context, 'healthy', isCurrent('first-value')));

test('the server loses its leader', together, async (context) => {
  await cluster('kill', 'n2');
  await cluster('kill', 'n3');
  await everyTab(context, 'no-leader', isOutdated(NO_LEADER, 'first-value', ['No leader']));
});

test('the leader returns, and the data is unchanged', together, async (context) => {
  await cluster('restart', 'n2');
  await cluster('restart', 'n3');
  await everyTab(context, 'leader-back', isCurrent('first-value'));
});

test('the server dies', together, async (context) => {
  await cluster('kill', OWN);
  await everyTab(context, 'dead', isOutdated(DEAD, 'first-value', [DEAD, 'This server is not responding']));
});

test('the server returns without a leader, and has missed changes', together, async (context) => {
  // Until the others have noticed the crash, they may redirect writes to the dead server.
  await until(async () => ![OWN, null].includes((await operate('GET', '/v1/status')).leader));
  await change('second-value');
  await cluster('kill', 'n2');
  await cluster('kill', 'n3');
  await cluster('restart', OWN);
  await everyTab(context, 'behind', isOutdated(NO_LEADER, 'first-value', ['No leader']));
});

test('a page that is opened without a leader warns, also on a phone', async () => {
  for (const [i, entry] of MATRIX.filter(({ user }) => user === 'operator').entries()) {
    const tab = await openAs(entry.user, entry.view);
    await tab.page.setViewportSize({ width: 360, height: 740 });
    await isOutdated(NO_LEADER, 'first-value', ['No leader'])({ ...entry, ...tab });
    await fitsItsWidth(tab.page);
    await tab.picture(`phone-no-leader-${i}`);
    if (entry.view.endsWith(KEY)) {
      await isAccessible(tab.page);
    }
    await tab.close();
  }
});

test('the cluster recovers, and the server catches up', together, async (context) => {
  await cluster('restart', 'n2');
  await cluster('restart', 'n3');
  await everyTab(context, 'recovered', isCurrent('second-value'));
  for (const tab of tabs.splice(0)) {
    await tab.close();
  }
});

test('versions from a stale read are replaced, even if the key is unchanged', async () => {
  const tab = await openAs('operator', 'cluster');
  await tab.page.route('**/v1/versions?*', async (route) => {
    const json = await operate('GET', `/v1/versions?key=${KEY}`);
    await route.fulfill(route.request().url().includes('consistency=stale') ? { json: { ...json, items: json.items.slice(1) } } : { status: 503, json: {} });
  });
  await tab.page.goto(`${urlOf(OWN)}/ui/#keys?key=${KEY}`);
  await shows(tab, [NO_LEADER, 'last known first-value'], CLAIMS);
  await tab.page.unrouteAll({ behavior: 'wait' });
  await shows(tab, ['current second-value'], /outdated/);
  await tab.close();
});

test('a user without grants sees no data', async () => {
  for (const [view, phrase] of Object.entries({
    cluster: 'You do not have permission to view cluster details.',
    keys: 'You do not have permission to read any keys.',
    [`keys?key=${KEY}`]: 'Could not load the key',
    locks: 'You do not have permission to view these locks.',
    [`locks?name=${LOCK}`]: 'You do not have permission to view this lock.',
  })) {
    const tab = await openAs('none', view);
    await shows(tab, [phrase], /-value|Loading/);
    await tab.close();
  }
});

test('a grant for a single key covers that key and no other, until it is revoked', async () => {
  const tab = await openAs('single', `keys?key=${KEY}2`);
  const { page } = tab;
  await shows(tab, ['Could not load the key'], /Create key|outdated/);
  await page.getByRole('link', { name: KEY }).click();
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('New value').fill('third-value');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.locator('pre.value', { hasText: 'third-value' }).waitFor();
  assert.equal((await operate('GET', `/v1/kv/${KEY}`)).value, 'third-value');
  await isAccessible(page);
  await operate('PUT', '/v1/roles/single', { grants: [] });
  await shows(tab, ['Could not load the key'], /-value/);
  await tab.close();
});
