/** Tests the list of findings below the headline of the cluster view. */

import assert from 'node:assert/strict';
import { fitsItsWidth, isAccessible, open } from './browser.js';
import { ask, urlOf } from './cluster.js';

/** @param {string} server */
export async function checkFindings(server) {
  let findings = [
    { name: 'not-checked', where: 'n1', what: 'the server was not queried', mend: 'Check again.' },
    { name: 'certificate-expires', where: 'n2', what: 'its TLS certificate expires soon', mend: 'Renew it.' },
    { name: 'from-a-newer-release', where: 'n1', what: '<b>new</b>', mend: `See /${'long'.repeat(40)}.` },
    { name: 'member-down', where: 'n2', what: 'no response', mend: 'Start n2.' },
    { name: 'member-down', where: 'n3', what: 'no response', mend: 'Start n3.' },
    { name: 'no-leader', where: 'the cluster', what: 'writes are unavailable', mend: 'Start a majority.' },
  ];
  const { page, picture, close } = await open('about:blank');
  await page.route('**/v1/cluster', async (route) => route.fulfill({ json: { ...await ask(server, 'GET', '/v1/cluster'), findings } }));
  await page.goto(`${urlOf(server)}/ui/`);
  const list = page.getByRole('list', { name: 'Findings' });
  await list.waitFor();
  assert.deepEqual(await list.locator('li > :first-child').allInnerTexts(), [
    'the cluster: writes are unavailable.',
    'n2: no response.',
    'n3: no response.',
    'n1: <b>new</b>.',
    'n2: its TLS certificate expires soon.',
    'n1: the server was not queried.',
  ]);
  await isAccessible(page);
  await picture('findings');
  await page.setViewportSize({ width: 360, height: 740 });
  await fitsItsWidth(page);

  // Selected advice text stays selected when the list is updated, so that the user can copy it.
  await list.getByText('Start n3.').selectText();
  findings = findings.filter(({ where }) => where !== 'n2').map((finding) => ({ ...finding, what: 'no response for 9 s' }));
  await list.getByText('n3: no response for 9 s.').waitFor();
  assert.equal(await list.getByRole('listitem').count(), 4);
  assert.equal(await page.evaluate(() => getSelection()?.toString()), 'Start n3.');
  findings = [];
  await list.waitFor({ state: 'hidden' });
  await page.unrouteAll({ behavior: 'wait' });
  await close();
}

/** @param {string} server */
export async function checkCommands(server) {
  const recover = 'balsa recover --data-dir DIR --raft 127.0.0.1:9081';
  const long = `balsa member add n4=${'long.'.repeat(20)}test:9084`;
  const findings = [
    { name: 'no-leader', where: 'the cluster', what: 'writes are unavailable', mend: `It begins with this dry run, here for n1: ${recover}` },
    { name: 'member-down', where: 'n2', what: "'balsa access off' overrides --auth", mend: `Raise the server's --max-connections, or run: ${long}. Then wait.` },
  ];
  const { page, picture, close } = await open('about:blank');
  await page.route('**/v1/cluster', async (route) => route.fulfill({ json: { ...await ask(server, 'GET', '/v1/cluster'), findings } }));
  await page.goto(`${urlOf(server)}/ui/`);
  const list = page.getByRole('list', { name: 'Findings' });
  await list.waitFor();
  assert.deepEqual(await list.locator('code').allInnerTexts(), [recover, 'balsa access off', '--auth', '--max-connections', long]);
  assert.deepEqual(await list.locator('.advice').allInnerTexts(), findings.map(({ mend }) => mend));
  for (let width = 480; width >= 320; width -= 20) {
    await page.setViewportSize({ width, height: 740 });
    await fitsItsWidth(page);
    const broken = await list.locator('code span').evaluateAll((words) => words.filter((word) => word.getClientRects().length > 1).map((word) => word.textContent));
    assert.deepEqual(broken, [], `at ${width} px`);
  }
  await picture('phone-commands');
  await page.unrouteAll({ behavior: 'wait' });
  await close();
}
