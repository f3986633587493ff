/** Opens the pane of one key, and records the writes that the page sends and the failures that it claims. */

import { open } from './browser.js';

/**
 * @param {string} origin
 * @param {string} key
 */
export async function openKey(origin, key) {
  const tab = await open(`${origin}/ui/#keys?prefix=${key}&key=${key}`);
  const { page } = tab;
  /** @type {string[]} */
  const writes = [];
  page.on('request', (request) => request.method() === 'POST' && writes.push(request.url()));
  const claims = await page.evaluateHandle(() => {
    /** @type {Set<string>} */
    const all = new Set();
    const look = () => document.body.textContent.match(/Not (saved|deleted|restored)/g)?.forEach((claim) => all.add(claim));
    new MutationObserver(look).observe(document.body, { childList: true, subtree: true });
    return all;
  });
  const button = (/** @type {string} */ name) => page.getByRole('button', { name, exact: true });
  const editor = page.locator('#editor');
  return {
    ...tab,
    writes,
    button,
    editor,
    /** Returns every “Not saved”, “Not deleted” and “Not restored” that the page has shown, however briefly. */
    denials: () => claims.evaluate((all) => [...all]),
    /** @param {string} value */
    async edit(value) {
      await button('Edit').click();
      await editor.fill(value);
    },
    /** @param {string} value */
    async showsStored(value) {
      await editor.waitFor({ state: 'detached' });
      await page.locator('pre.value', { hasText: value }).first().waitFor();
    },
    /** @param {string} value */
    openVersion: (value) => page.locator('.versions summary', { hasText: value }).click(),
  };
}
