// Checks npm's etcd3. Arguments: comma-separated URLs, a key prefix, and for TLS and authentication a CA file and a token file.
'use strict';
const assert = require('node:assert/strict');
const { on, once } = require('node:events');
const { readFileSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Etcd3, EtcdAuthenticationFailedError, EtcdLockFailedError, EtcdPermissionDeniedError } = require('etcd3');

const [urls, prefix, caFile, tokenFile] = process.argv.slice(2);

function connect(hosts, password) {
  if (!caFile) return new Etcd3({ hosts });
  return new Etcd3({
    hosts,
    credentials: { rootCertificate: readFileSync(caFile) },
    auth: { username: 'app', password: password ?? readFileSync(tokenFile, 'utf8').trim() },
  });
}

const [a, b, c] = urls.split(',').map((url) => connect(url));

async function keys() {
  const key = `${prefix}keys/a`;
  await a.put(key).value('1');
  await b.put(`${prefix}keys/b`).value('2');
  assert.deepEqual(await c.getAll().prefix(`${prefix}keys/`).sort('Key', 'Descend').keys(), [`${prefix}keys/b`, key]);
  const replace = (client) => client.if(key, 'Value', '==', '1').then(client.put(key).value('3')).commit();
  assert.equal((await replace(b)).succeeded, true);
  assert.equal((await replace(c)).succeeded, false);
  await a.stm().transact(async (transaction) => transaction.put(key).value((await transaction.get(key).number()) + 1));
  assert.equal(await b.get(key).string(), '4');
  assert.equal((await c.delete().prefix(`${prefix}keys/`)).deleted, '2');
}

async function watches() {
  const key = `${prefix}watched/a`;
  const watcher = await b.watch().prefix(`${prefix}watched/`).withPreviousKV().create();
  const responses = on(watcher, 'data');
  await a.put(key).value('1');
  await c.put(key).value('2');
  await a.delete().key(key);
  const seen = [];
  for await (const [response] of responses) {
    seen.push(...response.events.map((event) => `${event.type}:${event.kv.value}:${event.prev_kv?.value ?? ''}`));
    if (seen.length >= 3) break;
  }
  assert.deepEqual(seen, ['Put:1:', 'Put:2:1', 'Delete::2']);
  await watcher.cancel();
}

async function leases() {
  const key = `${prefix}leased`;
  const lease = a.lease(600);
  await lease.put(key).value('x');
  assert.equal((await lease.keepaliveOnce()).TTL, '600');
  assert.equal(await b.get(key).string(), 'x');
  await lease.revoke();
  assert.equal(await b.get(key).string(), null);
  await a.lease(10, { autoKeepAlive: false }).put(key).value('x');
  while (await c.get(key).exists()) await sleep(200);
}

async function locks() {
  const name = `${prefix}lock`;
  const first = await a.lock(name).ttl(600).acquire();
  await assert.rejects(b.lock(name).acquire(), EtcdLockFailedError);
  await first.release();
  assert.equal(await b.lock(name).do(() => 'held'), 'held');
}

async function elections() {
  const name = `${prefix}job`;
  // The library puts "election/" before the name.
  const first = a.election(name).campaign('first');
  await once(first, 'elected');
  const second = b.election(name).campaign('second');
  const elected = once(second, 'elected');
  while ((await c.getAll().prefix(`election/${name}/`).count()) < 2) await sleep(200);
  const observer = await c.election(name).observe();
  assert.equal(observer.leader(), 'first');
  await first.resign();
  await elected;
  while (observer.leader() !== 'second') await sleep(200);
  await observer.cancel();
  await second.resign();
}

async function permissions() {
  await assert.rejects(a.put('forbidden').value('x').exec(), EtcdPermissionDeniedError);
  await assert.rejects(connect(urls.split(','), 'wrong').get(prefix).exec(), EtcdAuthenticationFailedError);
}

async function main() {
  for (const check of [keys, watches, leases, locks, elections, ...(caFile ? [permissions] : [])]) {
    await check();
    console.log(`ok: npm etcd3 ${require('etcd3/package.json').version}: ${check.name}`);
  }
  process.exit(0);
}

// Node also exits when a check waits for an event that can no longer happen.
process.exitCode = 1;
main();
