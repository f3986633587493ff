/** Tests that leaving the key editor requires confirmation if, and only if, there are unsaved changes. */

import assert from 'node:assert/strict';
import { open } from './browser.js';
import { put, urlOf, valueOf } from './cluster.js';

/** @param {string} server */
export async function checkUnsavedEdits(server) {
  await put('draft', 'one\r\ntwo');
  const address = `${urlOf(server)}/ui/#keys?key=draft`;
  const { page, respond, close } = await open(address);
  const editor = page.getByLabel('New value');
  const leave = () => page.getByRole('link', { name: 'Locks' }).click();
  const edit = async () => {
    await page.getByLabel('Lock name prefix').waitFor();
    await page.goto(address);
    await page.getByRole('button', { name: 'Edit' }).click();
    await editor.fill('changed');
  };
  await page.getByRole('button', { name: 'Edit' }).click();
  await leave(); // Nothing was changed: a dialog would fail the test.
  await edit();
  for (const action of [
    leave,
    () => page.getByRole('link', { name: /^flags/ }).click(),
    () => page.getByRole('button', { name: 'Close' }).click(),
    () => editor.press('Escape'),
    () => page.evaluate(() => history.back()),
  ]) {
    assert.equal(await respond('dismiss', action), 'confirm');
    await page.waitForFunction((expected) => location.href === expected, address);
    assert.equal(await editor.inputValue(), 'changed');
  }
  assert.equal(await respond('dismiss', () => page.close({ runBeforeUnload: true })), 'beforeunload');
  await respond('accept', leave);
  assert.equal(await valueOf('draft'), 'one\r\ntwo');
  await edit();
  await page.getByRole('button', { name: 'Save' }).click();
  await page.locator('pre.value', { hasText: 'changed' }).waitFor();
  await leave();
  await page.getByLabel('Lock name prefix').waitFor();
  await close();
}
