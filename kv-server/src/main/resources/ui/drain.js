/** Drains a worker, or ends its drain. */

import { Refused, Silent, getData } from './api.js';
import { keyName } from './format.js';
import { drainKey, readGroup } from './groups.js';
import { describe, put, remove } from './writing.js';

/** @typedef {import('./groups.js').Group} Group */
/** @typedef {import('./groups.js').Worker} Worker */
/** @typedef {import('./writing.js').Result} Result */

/**
 * Returns what an operator can do with a worker.
 *
 * @param {Group} group
 * @param {Worker} worker
 * @param {() => void} onWritten
 * @returns {import('./confirmed-write.js').Offer | null}
 */
export function drainOffer(group, { name, state, drain }, onWritten) {
  const messageOf = (/** @type {Result} */ result, /** @type {string} */ verb) => {
    onWritten();
    return result.is === 'done' ? [] : describe(result, 'worker', verb);
  };
  if (drain) {
    return {
      label: 'End drain',
      question: `“${keyName(name)}” can then get partitions again.`,
      confirmation: 'Confirm end of drain',
      send: async () => messageOf(await remove(drain.key, drain), 'undrained'),
    };
  }
  const isLast = isLastActive(group, name);
  return state === 'absent' ? null : {
    label: 'Drain',
    question: isLast ? 'This is the last active worker, so all partitions would be unowned.' : `“${keyName(name)}” then hands over its partitions, and gets none until the drain ends.`,
    confirmation: isLast ? 'Drain the last worker' : 'Confirm drain',
    send: async () => messageOf(await putDrain(group.name, name, isLast), 'drained'),
  };
}

/**
 * @param {Group} group
 * @param {string} name
 */
function isLastActive({ workers }, name) {
  const active = workers.filter((worker) => worker.state === 'active');
  return active.length === 1 && active[0]?.name === name;
}

/**
 * Reads the group again first, because the other workers may have left while the question was open.
 *
 * @param {string} groupName
 * @param {string} name
 * @param {boolean} mayBeLast
 * @returns {Promise<Result>}
 */
async function putDrain(groupName, name, mayBeLast) {
  try {
    const group = mayBeLast ? null : await readGroup({ get: getData }, groupName);
    if (group && isLastActive(group, name)) {
      return { is: 'refused', why: 'it has become the last active worker' };
    }
  } catch (failure) {
    if (failure instanceof Refused || failure instanceof Silent) {
      return { is: 'refused', why: failure.message };
    }
    throw failure;
  }
  return put(drainKey(groupName, name), null, { encoding: 'utf8', value: '' }, undefined);
}
