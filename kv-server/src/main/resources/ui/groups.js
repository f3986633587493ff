/** Finds and reads the groups of partitioned services. It interprets their keys and locks like the Java client's class `Group`. */

import { allPages } from './listing.js';
import { grantsWith, mayAllUnder } from './rights.js';

const ROOT = 'partitions/';
const PARTITIONS_MAX = 16_384;
const NUMBER = /^(0|[1-9]\d{0,8})$/;

/**
 * A worker that is registered, drained, assigned partitions or holding some.
 *
 * @typedef {object} Worker
 * @property {string} name
 * @property {'active' | 'drained' | 'leaving' | 'rejected' | 'absent'} state
 * @property {number | undefined} expected the number of partitions that it expects
 * @property {KeyValue | undefined} drain
 * @property {number[]} assigned
 * @property {number[]} held
 */
/** @typedef {{ partition: number, assigned: string | undefined, holder: string | undefined }} Unsettled without an owner, or with another than the assigned one */
/** @typedef {{ name: string, partitions: number, workers: Worker[], unsettled: Unsettled[] }} Group */
/** @typedef {Pick<import('./live.js').Reader, 'get'>} Reader */

/** @param {string} group */
export function prefixOf(group) {
  return `${ROOT}${group}/`;
}

/**
 * @param {string} group
 * @param {string} worker
 */
export function drainKey(group, worker) {
  return `${prefixOf(group)}group/drained/${worker}`;
}

/**
 * Returns the group of a partition's lock, or undefined for any other lock.
 *
 * @param {string} lock
 */
export function groupOfLock(lock) {
  const group = folderOf(lock);
  return group && NUMBER.test(lock.slice(prefixOf(group).length)) ? group : undefined;
}

/** @param {string} key */
function folderOf(key) {
  return key.match(/^partitions\/([^/\udc80-\udcff]+)\//u)?.[1];
}

/**
 * Returns the readable folders that may be groups. Applications keep their own keys in them, so it lists only the folders.
 *
 * @param {Reader} reader
 * @param {Access} access
 */
export async function candidates(reader, access) {
  const granted = mayAllUnder(access, 'read', ROOT) ? [ROOT] : grantsWith(access, ['read']).prefixes.filter((prefix) => prefix.startsWith(ROOT));
  const folders = await Promise.all(granted.map(async (prefix) => {
    if (prefix.includes('/', ROOT.length)) {
      return [prefix];
    }
    /** @type {KeyPage[]} */
    const pages = await allPages(reader, 'v1/kv', { prefix, delimiter: '/', keys: true });
    return pages.flatMap((page) => page.folders);
  }));
  return folders.flat().flatMap((folder) => folderOf(folder) ?? []).filter((name) => mayAllUnder(access, 'read', prefixOf(name)));
}

/**
 * Returns a group, or null if it does not exist.
 *
 * @param {Reader} reader
 * @param {string} name
 * @returns {Promise<Group | null>}
 */
export async function readGroup(reader, name) {
  /** @type {KeyPage[]} */
  const pages = await allPages(reader, 'v1/kv', { prefix: `${prefixOf(name)}group/` });
  const { members, drains, assigned, partitions } = parseKeys(name, pages.flatMap((page) => page.items));
  if (partitions === 0 && drains.size === 0) {
    return null;
  }
  const holders = await readHolders(reader, name);
  const [assignedTo, heldBy] = [sharesOf(assigned), sharesOf(holders)];
  const names = new Set([...members.keys(), ...drains.keys(), ...assignedTo.keys(), ...heldBy.keys()]);
  /** @type {Worker[]} */
  const workers = [...names].sort().map((worker) => {
    const [member, drain] = [members.get(worker), drains.get(worker)];
    const state = !member ? 'absent' : member.partitions !== partitions ? 'rejected' : member.leaving ? 'leaving' : drain ? 'drained' : 'active';
    return { name: worker, state, expected: member?.partitions, drain, assigned: assignedTo.get(worker) ?? [], held: heldBy.get(worker) ?? [] };
  });
  // A lock beyond the number of partitions remains from before that number changed.
  const unsettled = [...new Set([...Array(partitions).keys(), ...holders.keys()])]
    .map((partition) => ({ partition, assigned: assigned.get(partition), holder: holders.get(partition) }))
    .filter((it) => it.holder === undefined || it.holder !== it.assigned);
  return { name, partitions, workers, unsettled };
}

/**
 * @param {Reader} reader
 * @param {string} name
 * @returns {Promise<Map<number, string>>}
 */
async function readHolders(reader, name) {
  /** @type {LockPage[]} */
  const pages = await allPages(reader, 'v1/locks', { prefix: prefixOf(name) });
  const locks = pages.flatMap((page) => page.items).filter((lock) => groupOfLock(lock.name));
  return new Map(locks.map((lock) => [Number(lock.name.slice(prefixOf(name).length)), lock.value]));
}

/**
 * Ignores any key that a worker cannot have written.
 *
 * @param {string} name
 * @param {KeyValue[]} items
 */
function parseKeys(name, items) {
  /** @type {Map<string, { partitions: number, leaving: boolean, lease: number }>} */
  const members = new Map();
  /** @type {Map<string, KeyValue>} */
  const drains = new Map();
  /** @type {Map<number, string>} */
  const assigned = new Map();
  let stored;
  for (const item of items) {
    const [kind, worker] = item.key.slice(`${prefixOf(name)}group/`.length).split(/\/(.*)/s, 2);
    const value = withCount(item);
    if (kind === 'drained' && worker !== undefined) {
      drains.set(worker, item);
    } else if (kind === 'members' && worker !== undefined && value && item.lease !== undefined) {
      members.set(worker, { partitions: value.partitions, leaving: value.leaving === true, lease: Number(item.lease) });
    } else if (kind === 'assignment' && worker === undefined && Array.isArray(value?.members) && value.members.every(isShare)) {
      stored = value.partitions;
      for (const share of value.members) {
        share.partitions.forEach((/** @type {number} */ partition) => assigned.set(partition, share.name));
      }
    }
  }
  const [oldest] = [...members.values()].sort((one, other) => one.lease - other.lease);
  return { members, drains, assigned, partitions: /** @type {number} */ (stored ?? oldest?.partitions ?? 0) };
}

/**
 * Returns the value as an object, or null unless it has a valid number of partitions.
 *
 * @param {KeyValue} item
 */
function withCount(item) {
  try {
    const value = JSON.parse(item.value);
    return Number.isInteger(value?.partitions) && value.partitions >= 1 && value.partitions <= PARTITIONS_MAX ? value : null;
  } catch {
    return null;
  }
}

/** @param {any} share */
function isShare(share) {
  return typeof share?.name === 'string' && Array.isArray(share.partitions) && share.partitions.every(Number.isInteger);
}

/**
 * Returns the partitions of each worker, in ascending order.
 *
 * @param {Map<number, string>} workers
 */
function sharesOf(workers) {
  return Map.groupBy([...workers.keys()].sort((one, other) => one - other), (partition) => workers.get(partition) ?? '');
}
