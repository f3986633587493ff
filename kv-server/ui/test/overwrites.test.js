/** Tests, behind nginx with TLS, that no write destroys what the user has not seen, and that the user sees every outcome. */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { browser, fitsItsWidth, isAccessible, isOnScreen } from './browser.js';
import { ask, put, urlOf, valueOf } from './cluster.js';
import { openKey } from './key-page.js';
import { startNginx } from './nginx.js';
import { isReady, signal, startCluster, stopCluster } from './relayed-cluster.js';

/** @typedef {Awaited<ReturnType<typeof openKey>>} Tab */

const LONG = Array.from({ length: 60 }, (_, i) => `line ${i}`).join('\n');
const BYTES = Buffer.from([0xff, 0, 0xfe, 13, 10]);

/** @type {Awaited<ReturnType<typeof startNginx>>} */
let nginx;

const open = (/** @type {string} */ key) => openKey(nginx.tlsOrigin, key);
const stored = (/** @type {string} */ key) => ask('n1', 'GET', `/v1/kv/${key}`);

async function startWithHistory() {
  await startCluster();
  await ask('n1', 'PUT', '/v1/history', '{"enabled":true}');
}

before(async () => {
  await startWithHistory();
  nginx = await startNginx(Number(new URL(urlOf('n1')).port), '130s');
});

after(async () => {
  await browser.close();
  nginx.stop();
  await stopCluster();
});

/**
 * Every write: the steps that prepare it for a key with the versions `first` and `second`, and the button that sends it.
 *
 * @type {Record<string, { prepare: (tab: Tab) => Promise<void>, sends: string }>}
 */
const WRITES = {
  saved: { prepare: (tab) => tab.edit('mine'), sends: 'Save' },
  deleted: { prepare: (tab) => tab.button('Delete').click(), sends: 'Confirm delete' },
  restored: { prepare: (tab) => tab.openVersion('first').then(() => tab.button('Restore this version').click()), sends: 'Confirm restore' },
};

/**
 * Prepares every write in a separate page.
 *
 * @param {string} prefix
 */
async function prepareWrites(prefix) {
  const writes = [];
  for (const [verb, { prepare, sends }] of Object.entries(WRITES)) {
    const key = `${prefix}-${verb}`;
    await put(key, 'first');
    const { modRevision } = await put(key, `second\n${LONG}`);
    const tab = await open(key);
    await prepare(tab);
    writes.push({ verb, key, modRevision, tab, send: () => tab.button(sends).click() });
  }
  return writes;
}

/**
 * @param {Tab} tab
 * @param {Buffer} buffer
 */
async function upload(tab, buffer) {
  const [chooser] = await Promise.all([tab.page.waitForEvent('filechooser'), tab.button('Upload a file').click()]);
  await chooser.setFiles({ name: '<b>.bin', mimeType: 'application/octet-stream', buffer });
}

// Keep this test first, so that the new cluster has few revisions to catch up on.
test('no write reaches a replaced cluster, even if the revisions match', async (context) => {
  await put('padding', '');
  const writes = await prepareWrites('replaced');
  for (const { tab } of writes) {
    // The user acts before the page notices the new cluster.
    await tab.page.route('**/v1/**', (route) => (route.request().method() === 'GET' ? route.abort() : route.continue()));
    await tab.page.getByText('may be outdated').waitFor();
  }
  await stopCluster();
  await startWithHistory();
  for (const { verb, key, modRevision, tab, send } of writes) {
    await context.test(verb, async () => {
      while ((await put(key, 'unseen')).modRevision < modRevision);
      assert.equal((await stored(key)).modRevision, modRevision);
      const response = tab.page.waitForResponse(/method=/);
      await send();
      assert.equal((await response).status(), 421);
      await isOnScreen(tab.page.getByText(`Not ${verb}: this server now belongs to another cluster.`));
      await tab.picture(`replaced-${verb}`, false);
      assert.equal(await valueOf(key), 'unseen');
      await tab.page.unrouteAll();
      if (verb === 'saved') {
        // The edit prevents a rebuild, so the view must not show the new cluster's data.
        assert.equal((await tab.page.waitForResponse(/v1\/watch/)).status(), 421);
        await tab.page.getByText('Your permissions or the cluster have changed.').waitFor();
        assert.doesNotMatch(await tab.page.locator('main').innerText(), /unseen/);
        assert.equal(await tab.editor.inputValue(), 'mine');
        await tab.button('Cancel').click();
      }
      await tab.showsStored('unseen');
      await tab.edit('seen');
      await tab.button('Save').click();
      await tab.showsStored('seen');
      await tab.close();
    });
  }
});

test('no write destroys a version that appeared after the user decided', async (context) => {
  for (const { verb, key, tab, send } of await prepareWrites('changed')) {
    await context.test(verb, async () => {
      await put(key, `theirs\n${LONG}`);
      await (verb === 'saved' ? tab.page.getByText('This key changed while').waitFor() : tab.showsStored('theirs'));
      await send();
      await isOnScreen(tab.page.getByText(`Not ${verb}: another client changed the key.`));
      await tab.picture(`changed-${verb}`, false);
      assert.equal(await valueOf(key), `theirs\n${LONG}`);
      await tab.close();
    });
  }
});

test('a conflict shows a diff that follows the edit, and its button is on the screen', async () => {
  await put('conflict', LONG);
  const tab = await open('conflict');
  await tab.edit(LONG.replace('line 3\n', 'mine\n'));
  await put('conflict', LONG.replace('line 50', 'theirs'));
  await tab.editor.press('Control+Enter');
  await isOnScreen(tab.button('Overwrite with my value'));
  await isOnScreen(tab.page.getByText('Not saved'));
  await isOnScreen(tab.page.locator('.diff'));
  await tab.picture('conflict', false);
  const changes = () => tab.page.locator('.diff :is(del, ins)').allInnerTexts();
  assert.deepEqual(await changes(), ['- line 3', '+ mine', '- theirs', '+ line 50']);
  await tab.page.locator('summary', { hasText: 'Current value' }).click();
  assert.equal(await tab.page.getByLabel('Value', { exact: true }).innerText(), LONG.replace('line 50', 'theirs'));
  await isAccessible(tab.page);
  await tab.editor.fill(LONG.replace('line 3\n', 'mine\n').replace('line 50', 'theirs'));
  assert.deepEqual(await changes(), ['- line 3', '+ mine']);
  await tab.button('Overwrite with my value').click();
  await tab.showsStored('mine');
  assert.match(await valueOf('conflict'), /mine[^]*theirs/);
  await tab.close();
});

for (const { mine, theirs, note } of [
  { mine: '', theirs: '?ttl=10m', note: /The key now expires with lease \d+\. If you overwrite it, it will not expire/ },
  { mine: '?ttl=10m', theirs: '?ttl=20m', note: /The key now expires with lease \d+, and so will your value/ },
  { mine: '?ttl=10m', theirs: '', note: /The key no longer expires/ },
]) {
  test(`an overwrite states the expiry if a ${mine ? 'leased' : 'permanent'} key ${theirs ? 'gets a new' : 'loses its'} lease`, async () => {
    await ask('n1', 'PUT', `/v1/kv/expiry${mine}`, 'first');
    const tab = await open('expiry');
    await tab.edit('mine');
    const { lease } = await ask('n1', 'PUT', `/v1/kv/expiry${theirs}`, 'theirs');
    await tab.button('Save').click();
    await tab.button('Overwrite with my value').waitFor();
    const question = await tab.page.locator('.editor').innerText();
    await tab.picture('expiry', false);
    await tab.button('Overwrite with my value').click();
    await tab.showsStored('mine');
    assert.equal((await stored('expiry')).lease, mine ? lease : undefined);
    assert.match(question, note);
    await tab.close();
  });
}

test('a file creates and replaces a binary value, but not one that the user has not seen', async () => {
  const tab = await open('binary');
  await tab.button('Create key').click();
  await upload(tab, BYTES);
  await tab.page.getByText('ff 00 fe 0d 0a').waitFor();
  await tab.page.getByText('New value, from “<b>.bin” (5 B)').waitFor();
  await tab.picture('upload', false);
  await isAccessible(tab.page);
  await tab.respond('dismiss', () => tab.page.getByRole('link', { name: 'Locks' }).click());
  await tab.button('Save').click();
  await tab.button('Replace').click();
  assert.equal(await valueOf('binary'), BYTES.toString('base64'));
  await tab.button('Save').click();
  await tab.page.getByText('Upload a file first.').waitFor();
  await tab.picture('replace', false);
  await upload(tab, Buffer.from([0xfd]));
  await tab.page.getByText('0000  fd').waitFor();
  await put('binary', Uint8Array.of(0xfc));
  await tab.button('Save').click();
  await tab.page.locator('.diff del', { hasText: 'fc' }).waitFor();
  await tab.page.setViewportSize({ width: 360, height: 740 });
  await fitsItsWidth(tab.page);
  await tab.button('Overwrite with my value').click();
  await tab.button('Replace').waitFor();
  assert.equal(await valueOf('binary'), '/Q==');
  await tab.close();
});

test('a file is stored byte for byte, up to the limit of the server', async () => {
  const { valueBytes } = await ask('n1', 'GET', '/v1/limits');
  await put('file', 'first');
  const tab = await open('file');
  await tab.edit('typed');
  await upload(tab, Buffer.alloc(valueBytes + 1));
  await tab.page.getByText('is too large. A value is limited to 1.0 MiB.').waitFor();
  await upload(tab, BYTES);
  await tab.button('Remove file').click();
  assert.equal(await tab.editor.inputValue(), 'typed');
  await tab.button('Cancel').click();
  for (const content of [Buffer.alloc(valueBytes, 0xff), Buffer.from('\ufeffmixed\r\nline\nends\0'), Buffer.alloc(0)]) {
    await tab.page.getByRole('button', { name: /^(Edit|Replace)$/ }).click();
    await upload(tab, content);
    await tab.page.locator('.editor').getByText(/^0000 {2}ff ff ff|mixed|is empty/).waitFor();
    await tab.page.getByText(`(${content.length === valueBytes ? '1.0 MiB' : `${content.length} B`})`).waitFor();
    await tab.button('Save').click();
    await tab.button('Save').waitFor({ state: 'detached' });
    const { value, encoding } = await stored('file');
    assert(Buffer.from(value, encoding).equals(content));
  }
  await tab.close();
});

test('the message about a restore disappears with the next write', async () => {
  await put('undone', 'first');
  await put('undone', 'second');
  const tab = await open('undone');
  await WRITES.restored?.prepare(tab);
  await tab.button('Confirm restore').click();
  await tab.page.locator('.versions li').nth(2).waitFor();
  await isOnScreen(tab.page.getByText('Restored the value'));
  await put('undone', 'later');
  await tab.page.locator('.versions summary', { hasText: 'later' }).waitFor();
  assert.equal(await tab.page.getByText('Restored the value').count(), 0);
  await tab.close();
});

test('a late switch to another view asks once before it discards an edit', async (context) => {
  context.after(() => signal('n1', 'SIGCONT'));
  await put('paused', 'first');
  const tab = await open('paused');
  const address = tab.page.url();
  const leave = () => tab.page.getByRole('link', { name: 'Locks' }).click();
  await tab.button('Edit').waitFor();
  signal('n1', 'SIGSTOP');
  await leave();
  await tab.edit('mine');
  assert.equal(await tab.respond('dismiss', async () => signal('n1', 'SIGCONT')), 'confirm');
  await tab.page.waitForFunction((expected) => location.href === expected, address);
  assert.equal(await tab.editor.inputValue(), 'mine');
  await tab.respond('accept', leave);
  await tab.page.getByLabel('Lock name prefix').waitFor();
  await tab.close();
});

test('a write without a quorum shows that it is waiting', async (context) => {
  await isReady();
  const writes = await prepareWrites('waiting');
  context.after(() => ['n2', 'n3'].forEach((id) => signal(id, 'SIGCONT')));
  ['n2', 'n3'].forEach((id) => signal(id, 'SIGSTOP'));
  for (const { verb, tab, send } of writes) {
    const waiting = tab.page.getByRole('status').getByText('Waiting for the cluster to confirm…');
    await tab.page.getByText('may be outdated').waitFor(); // It moves the page.
    await send();
    await isOnScreen(waiting);
    await tab.picture(`waiting-${verb}`, false);
  }
  for (const { verb, tab } of writes) {
    await tab.page.getByText(`may or may not have been ${verb}`).waitFor();
    await tab.page.getByText('Waiting for the cluster').waitFor({ state: 'detached' });
    await tab.close();
  }
});
