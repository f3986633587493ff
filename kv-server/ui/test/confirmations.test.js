/** Tests that only a deliberate action confirms a write, and that nothing cancels a confirmation or drops an edit. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { browser, isAccessible } from './browser.js';
import { ask, put, until, urlOf, valueOf } from './cluster.js';
import { openKey } from './key-page.js';

/** @typedef {Awaited<ReturnType<typeof openKey>>} Tab */
/** @typedef {import('playwright-core').Locator} Locator */

const ORIGIN = urlOf('n1');
/** Longer than QUIET_MILLIS in confirm-button.js, as the delay before a held key repeats may be. */
const REPEAT_DELAY_MILLIS = 700;

before(() => ask('n1', 'PUT', '/v1/history', '{"enabled":true}'));
after(() => browser.close());

/**
 * Every confirmation: the steps before it, the button that asks for it, the button that confirms, and the writes of both.
 *
 * @type {{ prepare: (tab: Tab, key: string) => Promise<unknown>, asks: string, confirms: string, writes: number }[]}
 */
const CONFIRMATIONS = [
  { prepare: async () => {}, asks: 'Delete', confirms: 'Confirm delete', writes: 1 },
  { prepare: (tab) => tab.openVersion('first'), asks: 'Restore this version', confirms: 'Confirm restore', writes: 1 },
  { prepare: (tab) => tab.edit('{broken'), asks: 'Save', confirms: 'Save anyway', writes: 1 },
  { prepare: (tab, key) => tab.edit('[]').then(() => put(key, 'theirs')), asks: 'Save', confirms: 'Overwrite with my value', writes: 2 },
  { prepare: (tab, key) => tab.edit('[]').then(() => ask('n1', 'DELETE', `/v1/kv/${key}`)), asks: 'Save', confirms: 'Recreate key', writes: 2 },
];

/**
 * @param {Tab} tab
 * @param {string} key
 * @param {Locator} question
 */
async function hold({ page }, key, question) {
  await page.keyboard.down(key);
  await question.waitFor();
  await page.waitForTimeout(REPEAT_DELAY_MILLIS);
  for (let i = 0; i < 3; i++) {
    await page.keyboard.down(key);
  }
  await page.keyboard.up(key);
}

/** @type {Record<string, (tab: Tab, first: Locator, second: Locator) => Promise<void>>} */
const ACCIDENTS = {
  // The worst case: the confirmation appears under the pointer, and the system allows slow double clicks.
  'a double click': async (tab, first, second) => {
    await first.click();
    await second.hover();
    await tab.page.waitForTimeout(REPEAT_DELAY_MILLIS);
    await tab.page.mouse.down({ clickCount: 2 });
    await tab.page.mouse.up({ clickCount: 2 });
  },
  'a held Enter': (tab, first, second) => first.focus().then(() => hold(tab, 'Enter', second)),
  // The page's clock stands still, so that the presses are quick however slow the machine is.
  'a burst of Enter': async ({ page }, first, second) => {
    await first.focus();
    await page.clock.pauseAt(await page.evaluate(() => Date.now() + 5_000));
    await first.press('Enter');
    await second.waitFor();
    for (let i = 0; i < 4; i++) {
      await page.clock.runFor(200);
      await page.keyboard.press('Enter');
    }
    await page.clock.resume();
  },
};

for (const [i, { prepare, asks, confirms, writes }] of CONFIRMATIONS.entries()) {
  test(`“${confirms}” ignores accidents, and a double click on it writes once`, async (context) => {
    for (const [j, [name, accident]] of Object.entries(ACCIDENTS).entries()) {
      await context.test(name, async () => {
        const key = `accident-${i}-${j}`;
        await put(key, 'first');
        await put(key, '{}');
        const tab = await openKey(ORIGIN, key);
        await prepare(tab, key);
        await accident(tab, tab.button(asks), tab.button(confirms));
        await tab.button(confirms).click({ trial: true });
        assert.equal(tab.writes.length, writes - 1);
        await tab.button(confirms).dblclick();
        await tab.button(confirms).waitFor({ state: 'detached' });
        await until(async () => (await ask('n1', 'GET', `/v1/versions?key=${key}`)).items.length === 2 + writes);
        assert.equal(tab.writes.length, writes);
        assert.equal(await tab.page.getByText(/^Not (deleted|restored)/).count(), 0);
        await tab.close();
      });
    }
  });
}

test('a held Ctrl+Enter does not overwrite the value of another client', async () => {
  await put('held', 'first');
  const tab = await openKey(ORIGIN, 'held');
  await tab.edit('mine');
  await put('held', 'theirs');
  await tab.page.keyboard.down('Control');
  await hold(tab, 'Enter', tab.button('Overwrite with my value'));
  await tab.page.keyboard.up('Control');
  assert.equal(tab.writes.length, 1);
  assert.equal(await tab.page.locator('.diff del').innerText(), '- theirs');
  await tab.editor.press('Control+Enter');
  await tab.showsStored('mine');
  await tab.close();
});

test('the editor is locked during a slow save', async () => {
  await put('slow', 'first');
  const tab = await openKey(ORIGIN, 'slow');
  await tab.edit('mine');
  /** @type {Promise<import('playwright-core').Route>} */
  const held = new Promise((resolve) => void tab.page.route(/method=PUT/, resolve));
  await tab.editor.press('Control+Enter');
  const route = await held;
  await tab.page.keyboard.type(' and more');
  await tab.page.keyboard.press('Control+Enter');
  assert.equal(await tab.editor.inputValue(), 'mine');
  assert(await tab.button('Cancel').isDisabled());
  await route.continue();
  await tab.showsStored('mine');
  assert.equal(tab.writes.length, 1);
  await tab.close();
});

test('a key that expires during an edit can be recreated', async () => {
  const { lease } = await ask('n1', 'PUT', '/v1/kv/expiring?ttl=10m', 'first');
  const tab = await openKey(ORIGIN, 'expiring');
  await tab.edit('mine');
  await ask('n1', 'DELETE', `/v1/leases/${lease}`);
  await tab.button('Save').click();
  await tab.page.getByText('Not saved: the key was deleted, or has expired.').waitFor();
  await tab.page.getByText('it will not expire').waitFor();
  await tab.button('Recreate key').click();
  await tab.showsStored('mine');
  assert.equal(await valueOf('expiring'), 'mine');
  await tab.close();
});

test('the confirmation to delete a busy key stays', async () => {
  await put('busy', 'first');
  const tab = await openKey(ORIGIN, 'busy');
  await tab.button('Delete').click();
  for (const value of ['second', 'third']) {
    await put('busy', value);
    await tab.showsStored(value);
    assert.equal(await tab.page.locator('button:focus').innerText(), 'Confirm delete');
  }
  await tab.button('Confirm delete').click({ trial: true });
  await isAccessible(tab.page);
  await tab.close();
});

test('a change that the page has not shown yet prevents a delete', async () => {
  await put('raced', 'first');
  const tab = await openKey(ORIGIN, 'raced');
  await tab.page.route(/method=DELETE/, (route) => put('raced', 'theirs').then(() => route.continue()));
  await tab.button('Delete').click();
  await tab.button('Confirm delete').click();
  await tab.page.getByText('Not deleted: another client changed the key.').waitFor();
  assert.equal(await valueOf('raced'), 'theirs');
  await tab.close();
});

test('new versions do not push the confirmation of a restore off the list', async () => {
  await put('growing', 'first');
  await put('growing', 'second');
  const tab = await openKey(ORIGIN, 'growing');
  await tab.openVersion('first');
  await tab.button('Restore this version').click();
  for (let i = 1; i <= 24; i++) {
    await put('growing', `value ${i}`);
    if (i % 12 === 0) {
      await tab.page.locator('.versions summary', { hasText: `value ${i}` }).waitFor();
    }
  }
  assert(await tab.button('Confirm restore').isVisible());
  await tab.close();
});
