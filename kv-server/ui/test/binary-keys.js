/** Tests keys that are not valid UTF-8 or that end with a space. */

import assert from 'node:assert/strict';
import { open } from './browser.js';
import { ask, put, urlOf, valueOf } from './cluster.js';

/** @param {string} server */
export async function checkBinaryKeys(server) {
  await ask(server, 'PUT', '/v1/kv/raw/%C3%A9%FF/a%FE', 'old');
  await put('raw/é\ufffd/a\ufffd', 'other');
  await put('raw/db ', 'spaced');
  const { page, close } = await open(`${urlOf(server)}/ui/#keys?prefix=raw/`);
  await page.locator('.keys').getByRole('link', { name: 'db␣' }).waitFor();
  await page.getByRole('link', { name: 'é‹FF›/' }).click();
  await page.locator('.keys').getByRole('link', { name: 'a‹FE›' }).click();
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('New value').fill('new');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.locator('.keys .preview', { hasText: 'new' }).waitFor();
  await page.getByRole('button', { name: 'Delete' }).click();
  await page.getByRole('button', { name: 'Confirm delete' }).click();
  await page.getByText('No keys start with').waitFor();
  assert.equal(await valueOf('raw/é\ufffd/a\ufffd'), 'other');
  await close();
}
