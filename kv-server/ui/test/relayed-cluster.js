/** Runs three servers whose Raft connections pass through relays, which can partition them. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync } from 'node:fs';
import { mkdir, mkdtemp } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { fileURLToPath } from 'node:url';
import { cluster, directory, until, urlOf } from './cluster.js';
import { listen } from './nginx.js';

/** @typedef {import('node:net').Socket} Socket */
/** @typedef {(from: string, to: string) => boolean} Cut returns whether data from one server to another is held back */

const IDS = ['n1', 'n2', 'n3'];
const JAR = fileURLToPath(new URL('../../target/kv-server.jar', import.meta.url));
const JAVA = process.env.JAVA_HOME ? `${process.env.JAVA_HOME}/bin/java` : 'java';

/** @type {Cut} */
let isCut = () => false;
/** @type {Set<() => void>} for each direction of each connection, a function that delivers its data unless it is cut */
const deliveries = new Set();
/** @type {Map<string, import('node:child_process').ChildProcess>} */
const servers = new Map();
process.on('exit', () => servers.forEach((server) => server.kill('SIGKILL')));
process.on('SIGTERM', () => process.exit(1)); // The test runner's timeout would otherwise leave the servers running.

const raftPortOf = (/** @type {string} */ id) => Number(new URL(urlOf(id)).port) + 1000;

/**
 * Holds back data, as a network does that drops packets, until the next call.
 *
 * @param {Cut} cut
 */
export function partition(cut) {
  isCut = cut;
  deliveries.forEach((deliver) => deliver());
}

/**
 * @param {Socket} source
 * @param {Socket} target
 * @param {() => boolean} isHeld
 */
function relay(source, target, isHeld) {
  const deliver = () => {
    for (let data; !isHeld() && (data = source.read()) !== null;) {
      target.write(data);
    }
  };
  deliveries.add(deliver);
  source.on('readable', deliver).on('error', () => source.destroy()).on('close', () => {
    deliveries.delete(deliver);
    target.end();
  });
}

/**
 * Starts the relay for the connections to a server, and returns its address.
 *
 * @param {string} to
 */
async function startRelay(to) {
  const port = await listen(createServer((caller) => {
    caller.on('error', () => caller.destroy()).once('data', (/** @type {Buffer} */ hello) => {
      // The sender follows the magic and one string; see Hello.java.
      const at = hello.indexOf('BALS') + 4;
      const from = `n${hello.readInt32BE(at + 2 + hello.readUInt16BE(at))}`;
      caller.pause().unshift(hello);
      const callee = connect(raftPortOf(to), '127.0.0.1');
      relay(caller, callee, () => isCut(from, to));
      relay(callee, caller, () => isCut(to, from));
    });
  }));
  return `127.0.0.1:${port}`;
}

/** Starts a new, empty cluster on the ports of {@link urlOf}. */
export async function startCluster() {
  const flags = (await cluster('jvm-flags')).trim().split(' ');
  const relays = await Promise.all(IDS.map(startRelay));
  const peers = IDS.map((id, i) => `${id}=${relays[i]}`).join();
  for (const [i, id] of IDS.entries()) {
    await mkdir(`${directory}/${id}`, { recursive: true });
    const log = openSync(`${directory}/${id}/server.log`, 'a');
    const options = ['--id', id, '--data-dir', await mkdtemp(`${directory}/${id}/data-`), '--http', new URL(urlOf(id)).host, '--raft', `127.0.0.1:${raftPortOf(id)}`];
    servers.set(id, spawn(JAVA, [...flags, '-jar', JAR, 'server', ...options, '--advertise-raft', String(relays[i]), '--peers', peers, '--preset', 'wan'], { stdio: ['ignore', log, log] }));
  }
  await isReady();
}

/** Waits until all servers are ready, and agree on the leader. */
export function isReady() {
  return until(async () => {
    const leaders = await Promise.all(IDS.map((id) => leaderOf(id).catch(() => null)));
    return leaders[0] !== null && new Set(leaders).size === 1 && (await Promise.all(IDS.map((id) => fetch(`${urlOf(id)}/readyz`)))).every(({ ok }) => ok);
  });
}

/**
 * @param {string} id
 * @returns {Promise<string | null>} the leader that this server knows
 */
export async function leaderOf(id) {
  return (await (await fetch(`${urlOf(id)}/v1/status`)).json()).leader;
}

export async function stopCluster() {
  await Promise.all([...servers.values()].map((server) => server.kill('SIGKILL') && once(server, 'exit')));
  servers.clear();
  partition(() => false);
}

/**
 * @param {string} id
 * @param {'SIGSTOP' | 'SIGCONT'} name
 */
export function signal(id, name) {
  servers.get(id)?.kill(name);
}
