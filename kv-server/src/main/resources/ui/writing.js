/**
 * Writes of one key or lock, and their outcomes. A write is conditional on the cluster and the revision that the user saw, so it never
 * overwrites another client's change unasked.
 */

import { Refused, Silent, getData, post, write } from './api.js';
import { el } from './dom.js';
import { bytesOf } from './value.js';

/**
 * The key as the user saw it: null if it did not exist, or undefined for a write that applies to any version.
 *
 * @typedef {KeyValue | null | undefined} Seen
 */
/**
 * A write that was certainly not applied (`refused`), or may have been (`unknown`). `now` is present if the key is known to differ
 * from what the user saw, and null if it no longer exists.
 *
 * @typedef {{ is: 'refused' | 'unknown', why: string, now?: KeyValue | null }} Failure
 */
/** @typedef {{ is: 'done', revision: number | undefined } | Failure} Result `revision` is that of the new version, unless the write was a delete */
/** @typedef {() => Promise<{ deleted?: number, modRevision?: number }>} Change sends a write */

/**
 * For each key whose last write has an unknown outcome, the revision on which that write was conditional. The rejection of a retry
 * proves nothing about that write, which may even be the cause of the rejection.
 *
 * @type {Map<string, number | undefined>}
 */
const unsettled = new Map();

/**
 * Reads a key. Returns null if it does not exist.
 *
 * @param {string} key
 * @param {{ get: typeof getData }} [reader] by default, the read is linearizable
 * @returns {Promise<KeyValue | null>}
 */
export async function read(key, reader = { get: getData }) {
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
 * Writes the value if the key is unchanged.
 *
 * @param {string} key
 * @param {Seen} seen
 * @param {Value} value
 * @param {KeyValue['lease']} lease undefined for a permanent key
 */
export function put(key, seen, value, lease) {
  return attempt(key, seen, value, () => write('PUT', { key, lease }, condition(seen), bytesOf(value)));
}

/**
 * Restores an earlier version by writing its value again, provided that the key has not changed since the user saw it. The server
 * rejects the write if that version's lease has ended.
 *
 * @param {KeyValue | null} seen
 * @param {KeyValue} version
 */
export function restore(seen, version) {
  return put(version.key, seen, version, version.lease);
}

/**
 * @param {string} key
 * @param {KeyValue | undefined} seen
 */
export function remove(key, seen) {
  return attempt(key, seen, null, () => write('DELETE', { key }, condition(seen)));
}

/**
 * Asks the holder that the user saw to step down. The fencing token keeps the request from affecting a successor.
 *
 * @param {HeldLock} lock
 */
export function stepDown({ name, fence }) {
  return attempt(`\0step down ${fence}`, undefined, null, () => post('v1/step-down', { name, fence }));
}

/**
 * Describes a failed write in a sentence.
 *
 * @param {Failure} failure
 * @param {string} subject such as “key”
 * @param {string} verb such as “deleted”
 */
export function describe({ is, why }, subject, verb) {
  return [el('strong', {}, is === 'refused' ? `Not ${verb}: ` : `The ${subject} may or may not have been ${verb}: `), `${why}.`];
}

/**
 * Returns the key's revision, 0 if it does not exist, or undefined if it was not seen.
 *
 * @param {Seen} seen
 */
export function revisionOf(seen) {
  return seen === null ? 0 : seen?.modRevision;
}

/**
 * @param {Seen} seen
 * @returns {Record<string, string>}
 */
function condition(seen) {
  return seen ? { 'If-Match': `"${seen.modRevision}"` } : seen === null ? { 'If-None-Match': '*' } : {};
}

/**
 * @param {string} key
 * @param {Seen} seen
 * @param {Value | null} wanted the new value, or null for a delete
 * @param {Change} change
 * @returns {Promise<Result>}
 */
async function attempt(key, seen, wanted, change) {
  const { revision, failure } = await responseTo(change);
  if (!failure) {
    unsettled.delete(key);
    return { is: 'done', revision };
  }
  const isRetry = unsettled.has(key) && (seen === undefined || unsettled.get(key) === revisionOf(seen));
  const isUnknown = failure.isUnknown || isRetry;
  const now = seen !== undefined && (isUnknown || failure.mayBeConflict) ? await readIfChanged(key, seen) : undefined;
  const changed = now === undefined ? {} : { now };
  if (!isUnknown) {
    return { is: 'refused', why: now ? 'another client changed the key' : now === null ? 'the key was deleted, or has expired' : failure.why, ...changed };
  }
  if (wanted === null ? now === null : now?.value === wanted.value && now.encoding === wanted.encoding && now.version === (seen?.version ?? 0) + 1) {
    unsettled.delete(key);
    return { is: 'done', revision: now?.modRevision };
  }
  // Even another client's value proves nothing, because it may have replaced ours.
  unsettled.set(key, revisionOf(seen));
  const why = failure.isUnknown ? failure.why : `the outcome of an earlier attempt is unknown, and this one was rejected (${failure.why})`;
  return { is: 'unknown', why: now === undefined ? why : `${why}. The key has ${now ? 'changed' : 'been deleted'} since`, ...changed };
}

/**
 * Sends a write. The result has no `failure` if the write was applied.
 *
 * @param {Change} change
 * @returns {Promise<{ revision?: number | undefined, failure?: { why: string, isUnknown: boolean, mayBeConflict: boolean } }>}
 */
async function responseTo(change) {
  try {
    const { deleted, modRevision } = await change();
    return deleted === 0 ? { failure: { why: 'the key does not exist', isUnknown: false, mayBeConflict: true } } : { revision: modRevision };
  } catch (failure) {
    if (failure instanceof Refused) {
      return { failure: { why: failure.message, isUnknown: failure.isUnknown, mayBeConflict: ['precondition_failed', 'lease_not_found'].includes(failure.code) } };
    }
    if (failure instanceof Silent) {
      return { failure: { why: failure.message, isUnknown: true, mayBeConflict: false } };
    }
    throw failure;
  }
}

/**
 * Reads a key. Returns undefined if it is unchanged, or cannot be read.
 *
 * @param {string} key
 * @param {KeyValue | null} seen
 */
async function readIfChanged(key, seen) {
  try {
    const now = await read(key);
    return revisionOf(now) === revisionOf(seen) ? undefined : now;
  } catch (failure) {
    if (failure instanceof Refused || failure instanceof Silent) {
      return undefined;
    }
    throw failure;
  }
}
