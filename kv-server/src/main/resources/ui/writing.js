/**
 * Conditional writes of one key. Each write is conditional on the revision that the user saw, so it never overwrites another
 * client's change.
 */

import { Refused, Silent, get, write } from './api.js';
import { bytesOf } from './value.js';

/**
 * @typedef {{ is: 'done' }
 *   | { is: 'overtaken', now: KeyValue | null }
 *   | { is: 'unknown', why: string }
 *   | { is: 'refused', why: string }} Result `now` is the key after a conflicting write, or null if it was deleted
 */

/**
 * Reads a key. Returns null if it does not exist.
 *
 * @param {string} key
 * @param {{ get: typeof get }} [reader] by default, the read is linearizable
 * @returns {Promise<KeyValue | null>}
 */
export async function read(key, reader = { get }) {
  try {
    return await reader.get('v1/kv', { key });
  } catch (failure) {
    if (failure instanceof Refused && failure.code === 'key_not_found') {
      return null;
    }
    throw failure;
  }
}

/**
 * Writes the value if the key is unchanged. A key that is attached to a lease keeps that lease.
 *
 * @param {string} key
 * @param {KeyValue | null} seen the version that the user saw, or null to require that the key does not exist
 * @param {string} value
 */
export function put(key, seen, value) {
  return attempt(key, seen, value, () => write('PUT', { key, lease: seen?.lease }, condition(seen), value));
}

/**
 * Restores an earlier version by writing its value again, provided that the key has not changed since the user saw it. The server
 * rejects the write if that version's lease has ended.
 *
 * @param {KeyValue | null} seen the version that the user saw, or null to require that the key does not exist
 * @param {KeyValue} version
 */
export function restore(seen, version) {
  const body = version.encoding === 'base64' ? bytesOf(version) : version.value;
  return attempt(version.key, seen, version.value, () => write('PUT', { key: version.key, lease: version.lease }, condition(seen), body));
}

/** @param {KeyValue} seen */
export function remove(seen) {
  return attempt(seen.key, seen, null, () => write('DELETE', { key: seen.key }, condition(seen)));
}

/**
 * @param {KeyValue | null} seen
 * @returns {Record<string, string>}
 */
function condition(seen) {
  return seen ? { 'If-Match': `"${seen.modRevision}"` } : { 'If-None-Match': '*' };
}

/**
 * @param {string} key
 * @param {KeyValue | null} seen
 * @param {string | null} wanted the new value, or null for a delete
 * @param {() => Promise<{ deleted?: number }>} change
 * @returns {Promise<Result>}
 */
async function attempt(key, seen, wanted, change) {
  try {
    const answer = await change();
    return answer.deleted === 0 ? { is: 'overtaken', now: await read(key) } : { is: 'done' };
  } catch (failure) {
    if (failure instanceof Refused && failure.code === 'precondition_failed') {
      return { is: 'overtaken', now: await read(key) };
    }
    if (failure instanceof Silent || (failure instanceof Refused && failure.isUnknown)) {
      return find(key, seen, wanted, failure.message);
    }
    if (failure instanceof Refused) {
      return { is: 'refused', why: failure.message };
    }
    throw failure;
  }
}

/**
 * Reads the key to find out whether a write with an unknown outcome was applied. The outcome stays unknown if the key is
 * unchanged or cannot be read.
 *
 * @param {string} key
 * @param {KeyValue | null} seen
 * @param {string | null} wanted
 * @param {string} why
 * @returns {Promise<Result>}
 */
async function find(key, seen, wanted, why) {
  try {
    const now = await read(key);
    if ((now?.modRevision ?? 0) === (seen?.modRevision ?? 0)) {
      return { is: 'unknown', why };
    }
    const isOurs = wanted === null ? now === null : now?.value === wanted && now.version === (seen?.version ?? 0) + 1;
    return isOurs ? { is: 'done' } : { is: 'overtaken', now };
  } catch (failure) {
    if (failure instanceof Refused || failure instanceof Silent) {
      return { is: 'unknown', why };
    }
    throw failure;
  }
}
