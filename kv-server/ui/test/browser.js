/** Browser helpers. Script errors, unexpected dialogs and console errors other than failed resource loads fail the test. */

import assert from 'node:assert/strict';
import { AxeBuilder } from '@axe-core/playwright';
import { chromium } from 'playwright-core';

// Host names under .test resolve to the loopback address, but the browser treats them as remote hosts.
const args = ['--disable-gpu', '--no-proxy-server', '--host-resolver-rules=MAP *.test 127.0.0.1'];
export const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args });

/** The directory for screenshots. If it is not set, no screenshots are taken. */
const pictures = process.env.PICTURES;

/**
 * @param {string} url
 * @param {import('playwright-core').BrowserContextOptions} [options]
 */
export async function open(url, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ignoreHTTPSErrors: true, colorScheme: 'light', reducedMotion: 'reduce', ...options });
  const page = await context.newPage();
  page.setDefaultTimeout(30_000);
  /** @type {string[]} */
  const faults = [];
  page.on('pageerror', (error) => faults.push(String(error)));
  let expectsDialog = false;
  page.on('dialog', (dialog) => {
    if (expectsDialog) {
      return;
    }
    faults.push(`a dialog: ${dialog.message()}`);
    void dialog.dismiss();
  });
  page.on('console', (message) => {
    if (message.type() === 'error' && !message.text().startsWith('Failed to load resource')) {
      faults.push(message.text());
    }
  });
  await page.goto(url);
  return {
    page,
    /**
     * Responds to the dialog that an action must open, and returns its type.
     *
     * @param {'accept' | 'dismiss'} response
     * @param {() => Promise<unknown>} action
     */
    async respond(response, action) {
      expectsDialog = true;
      const handled = page.waitForEvent('dialog').then(async (dialog) => {
        await dialog[response]();
        return dialog.type();
      });
      const [type] = await Promise.all([handled, action()]);
      expectsDialog = false;
      return type;
    },
    /**
     * @param {string} [name] the file name of the screenshot, without the extension
     * @param {boolean} [fullPage] false for only what the window shows
     */
    async picture(name, fullPage = true) {
      if (pictures && name) {
        await page.screenshot({ path: `${pictures}/${name}.png`, fullPage });
      }
    },
    /** @param {RegExp} [meant] matches the errors that the test causes on purpose; any other recorded error fails the test */
    async close(meant) {
      assert.deepEqual(faults.filter((fault) => !meant?.test(fault)), []);
      await context.close();
    },
  };
}

/**
 * Asserts that the page passes axe's default accessibility rules in the light colour scheme, and its colour rules in the dark one.
 *
 * @param {import('playwright-core').Page} page
 */
export async function isAccessible(page) {
  for (const colorScheme of /** @type {const} */ (['light', 'dark'])) {
    await page.emulateMedia({ colorScheme });
    // Waits for colour transitions to finish. Otherwise axe would check intermediate colours between the two schemes.
    await page.evaluate(() => Promise.allSettled(document.getAnimations().map((fading) => fading.finished)));
    const axe = new AxeBuilder({ page }).setLegacyMode();
    const { violations } = await (colorScheme === 'light' ? axe : axe.withRules(['color-contrast', 'link-in-text-block'])).analyze();
    assert.deepEqual(violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => `${node.html} ${node.failureSummary}`).join('; ')}`), [], colorScheme);
  }
  await page.emulateMedia({ colorScheme: 'light' });
}

/**
 * Asserts that the user sees all of an element without scrolling.
 *
 * @param {import('playwright-core').Locator} locator
 */
export async function isOnScreen(locator) {
  const share = await locator.evaluate((node) => new Promise((resolve) => {
    new IntersectionObserver(([entry]) => resolve(entry?.intersectionRatio)).observe(node);
  }));
  assert(share > 0.97, `only ${share} of ${locator} is on the screen`);
}

/** @param {import('playwright-core').Page} page */
export async function fitsItsWidth(page) {
  const { wide, room } = await page.evaluate(() => ({ wide: document.documentElement.scrollWidth, room: innerWidth }));
  assert(wide <= room, `the page is ${wide} px wide on a screen of ${room} px`);
}

/**
 * Clicks a confirmation button once it accepts input.
 *
 * @param {import('playwright-core').Page} page
 * @param {string} name
 */
export async function confirm(page, name) {
  await page.getByRole('button', { name, exact: true, disabled: false }).click();
}
