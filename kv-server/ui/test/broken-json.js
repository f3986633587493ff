/** Tests the warning that the editor shows before it replaces valid JSON with invalid JSON. */

import assert from 'node:assert/strict';
import { isAccessible, open } from './browser.js';
import { put, urlOf, valueOf } from './cluster.js';

const KEY = 'settings.json';

/** @param {string} server */
export async function checkBrokenJson(server) {
  await put(KEY, '{"pool": 10}');
  const { page, picture, close } = await open(`${urlOf(server)}/ui/#keys?key=${KEY}`);
  const editor = page.getByLabel('New value');
  const warning = page.getByRole('alert').filter({ hasText: 'your edit is not valid JSON' });
  const press = (/** @type {string} */ name) => page.getByRole('button', { name, exact: true }).click();
  const save = async (/** @type {string} */ value) => {
    await press('Edit');
    await editor.fill(value);
    await press('Save');
  };
  const isSaved = async (/** @type {string} */ value) => {
    await page.getByRole('button', { name: 'Edit' }).waitFor();
    assert.equal(await valueOf(KEY), value);
  };

  await save('{"pool": 20,}');
  await warning.getByText(/position 12/).waitFor();
  assert.equal(await valueOf(KEY), '{"pool": 10}');
  await isAccessible(page);
  await picture('broken-json');
  await editor.fill('{"pool": 20}');
  await warning.waitFor({ state: 'hidden' });
  await press('Save');
  await isSaved('{"pool": 20}');

  // Changing the text after a warning resets the warning, so different invalid JSON must be confirmed again.
  await save('{"pool": 30');
  await warning.waitFor();
  await editor.fill('pool: 30');
  await editor.press('Control+Enter');
  await press('Save anyway');
  await isSaved('pool: 30');

  // Neither plain text nor a number counts as a JSON document.
  for (const value of ['30', 'thirty']) {
    await save(value);
    await isSaved(value);
  }
  await close();
}
