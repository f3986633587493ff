/** Tests the server's protection against cross-site requests, using requests sent by a real browser. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request as send } from 'node:http';
import { after, test } from 'node:test';
import { browser, open } from './browser.js';
import { etcdUrl, put, until, urlOf, valueOf } from './cluster.js';

const KEY = 'cross-site';

after(() => browser.close());

// Over plain HTTP, browsers send the Sec-Fetch-Site header to 127.0.0.1, but not to balsa.test, so both cases are tested.
for (const host of ['127.0.0.1', 'balsa.test']) {
  test(`a page of another site cannot write to ${host}`, () => checkCrossSiteWrites('n1', host));

  test(`the dashboard writes through a proxy at ${host}`, () => checkDashboardBehindProxy('n1', host));
}

/**
 * @param {string} host the name by which the browser reaches the server
 * @param {import('node:http').RequestListener} listener
 */
async function serve(host, listener) {
  const server = createServer(listener).listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  return { url: `http://${host}:${port}`, stop: () => server.close().closeAllConnections() };
}

/**
 * Starts a proxy that replaces the Host header, as nginx does by default. The proxy records the response status of each POST,
 * because the browser hides that status from the cross-site page that sent the request.
 *
 * @param {string} host
 * @param {string} target
 */
async function startProxy(host, target) {
  /** @type {{ type: string, hasFetchSite: boolean, status: number | undefined }[]} */
  const posts = [];
  const proxy = await serve(host, (request, response) => {
    const { method, headers } = request;
    const forwarded = send(target + request.url, { method, headers: { ...headers, host: new URL(target).host } }, (result) => {
      if (method === 'POST') {
        posts.push({ type: headers['content-type']?.split(';')[0] ?? 'none', hasFetchSite: 'sec-fetch-site' in headers, status: result.statusCode });
      }
      result.pipe(response.writeHead(result.statusCode ?? 502, result.headers));
    });
    request.pipe(forwarded).on('error', () => response.destroy());
    response.on('close', () => forwarded.destroy());
  });
  return { ...proxy, posts };
}

/**
 * @param {string} server
 * @param {string} host
 */
async function checkCrossSiteWrites(server, host) {
  await put(KEY, 'original');
  await checkPort(host, urlOf(server), `/v1/kv?key=${KEY}&method=PUT&forward`);
  await checkPort(host, etcdUrl, '/v3/kv/put');
  assert.equal(await valueOf(KEY), 'original');
}

/**
 * @param {string} host
 * @param {string} server
 * @param {string} path
 */
async function checkPort(host, server, path) {
  const proxy = await startProxy(host, server);
  const target = proxy.url + path;
  const site = await serve('other.test', (request, response) => {
    response.writeHead(request.url === '/' ? 200 : 204, { 'Content-Type': 'text/html', 'Content-Security-Policy': `style-src 'none'; report-uri ${target}` });
    response.end(`<style>a {}</style><a href="/empty" ping="${target}">Ping</a>
      <form method="post" action="${target}" target="result"><button>Submit</button></form><iframe name="result"></iframe>`);
  });
  const { page, close } = await open(site.url);
  await page.evaluate(async ({ url, body }) => {
    navigator.sendBeacon(url, body);
    await Promise.allSettled([
      fetch(url, { method: 'POST', mode: 'no-cors', body: new Blob([body]) }),
      // These content types require a CORS preflight request. It fails, so the browser never sends the POST.
      ...['json', 'octet-stream', 'vnd.balsa.batch'].map((type) => fetch(url, { method: 'POST', headers: { 'Content-Type': `application/${type}` }, body })),
    ]);
  }, { url: target, body: JSON.stringify({ key: btoa(KEY), value: btoa('forged') }) });
  await page.getByRole('button').click();
  await page.getByRole('link').click();

  const types = ['application/csp-report', 'application/x-www-form-urlencoded', 'none', 'text/ping', 'text/plain'];
  await until(async () => types.every((type) => proxy.posts.some((post) => post.type === type)));
  await close(/Content Security Policy|CORS policy/);
  site.stop();
  proxy.stop();
  assert.deepEqual(proxy.posts.filter(({ status }) => status !== 403), []);
  assert(proxy.posts.every(({ hasFetchSite }) => hasFetchSite === (host === '127.0.0.1')));
}

/**
 * @param {string} server
 * @param {string} host
 */
async function checkDashboardBehindProxy(server, host) {
  await put(KEY, 'original');
  const proxy = await startProxy(host, urlOf(server));
  const { page, close } = await open(`${proxy.url}/ui/#keys?key=${KEY}`);
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByLabel('New value').fill('edited');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('button', { name: 'Edit' }).waitFor();
  assert.equal(await valueOf(KEY), 'edited');
  await close();
  proxy.stop();
}
