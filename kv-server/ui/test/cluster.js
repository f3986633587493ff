/** Helpers that control the three-server cluster started by .ci/e2e/dashboard and send requests to it. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { promisify } from 'node:util';

const run = promisify(execFile);
const script = need('CLUSTER_SCRIPT');
export const directory = need('CLUSTER_DIR');
const basePort = Number(need('CLUSTER_PORT'));

/** The retry limit. Attempts are 100 ms apart, so this allows at least 30 s, which a heavily loaded machine may need. */
const TRIES = 300;

/** @param {string} name */
function need(name) {
  const value = process.env[name];
  assert(value, `${name} is not set: run .ci/run browser`);
  return value;
}

/**
 * Runs the cluster script, and returns its output.
 *
 * @param {string[]} command the arguments, such as `kill n1`
 */
export async function cluster(...command) {
  return (await run(script, ['--dir', directory, ...command])).stdout;
}

/** @param {string} id a server ID, such as `n1` */
export function urlOf(id) {
  return `http://127.0.0.1:${basePort + Number(id.slice(1)) - 1}`;
}

/** The etcd port of n1. */
export const etcdUrl = `http://127.0.0.1:${need('CLUSTER_ETCD_PORT')}`;

/** @param {() => Promise<boolean>} condition */
export async function until(condition) {
  for (let left = TRIES; !(await condition()); left--) {
    assert(left > 0, `it never came true: ${condition}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

/** Waits until a server reports a leader, and returns the IDs of the leader and the two followers. */
export async function roles() {
  for (let left = TRIES; left > 0; left--) {
    for (const id of ['n1', 'n2', 'n3']) {
      const answer = await fetch(`${urlOf(id)}/v1/status`).catch(() => null);
      const status = answer?.ok ? /** @type {Status} */ (await answer.json()) : null;
      if (status?.leader) {
        return { leader: status.leader, followers: ['n1', 'n2', 'n3'].filter((other) => other !== status.leader) };
      }
    }
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  throw new Error('nobody leads');
}

/**
 * Sends a request directly to a server, without the browser, and returns the parsed response. Follows redirects and retries on
 * status 503 or 504, for example during an election. Idempotency keys make it safe to retry writes to keys and locks.
 *
 * @param {string} server
 * @param {string} method
 * @param {string} target
 * @param {BodyInit | null} [body]
 * @param {Record<string, string>} [headers]
 * @returns {Promise<any>}
 */
export async function ask(server, method, target, body = null, headers = {}) {
  const isDeduplicated = method !== 'GET' && /^\/v1\/(kv|locks)/.test(target);
  const request = { method, body, headers: isDeduplicated ? { 'Idempotency-Key': randomUUID(), ...headers } : headers };
  let url = urlOf(server) + target;
  for (let left = TRIES; ; left--) {
    // Follows redirects manually, because fetch would drop the Authorization header on a redirect to the leader.
    const response = await fetch(url, { ...request, redirect: 'manual' });
    const text = await response.text();
    if (response.ok) {
      return JSON.parse(text);
    }
    assert(left > 0 && [307, 503, 504].includes(response.status), `${method} ${target}: ${response.status} ${text}`);
    url = response.headers.get('Location') ?? url;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

/**
 * @param {string} key
 * @param {BodyInit} value
 */
export async function put(key, value) {
  const { leader } = await roles();
  return ask(leader, 'PUT', `/v1/kv?key=${encodeURIComponent(key)}`, value);
}

/** @param {string} key */
export async function valueOf(key) {
  const { followers } = await roles();
  return (await ask(/** @type {string} */ (followers[0]), 'GET', `/v1/kv?key=${encodeURIComponent(key)}`)).value;
}
