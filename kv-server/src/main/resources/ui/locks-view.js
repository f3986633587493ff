/**
 * The Locks view: each lock's holder, remaining lease time and waiters. Applications' leader elections are implemented as locks,
 * so they appear here too.
 */

import { Refused } from './api.js';
import { el, fill, rows, text } from './dom.js';
import { counted, duration, keyName, line, list, number } from './format.js';
import { currentText } from './live.js';
import { lockHistoryView } from './lock-history.js';
import { here, linkTo } from './place.js';
import { grantsWith, may } from './rights.js';

/** The most prefixes, and the most single names, that the view loads. Each costs one request per poll. */
const GRANTS_MAX = 16;
/** The most waiters that the server includes in a list of locks. */
const WAITERS_MAX = 10;
/** The most locks for which the view counts a longer queue. Each costs one request per poll. */
const COUNTED_MAX = 8;

/** @typedef {{ prefixes: string[], names: string[], isTruncated: boolean }} Scope the locks that the view requests */

/**
 * @param {import('./live.js').Live} live
 * @param {Access} access
 */
export function locksView(live, access) {
  const name = here().parameters.get('name');
  if (name) {
    lockHistoryView(live, name, may(access, 'read', name) || may(access, 'lock', name));
    return;
  }
  const prefix = here().parameters.get('prefix') ?? '';
  const items = el('ul', { class: 'locks' });
  const note = el('p', { class: 'note' }, el('span', { class: 'if-current' }, 'Loading…'));
  fill(live.root, el('h1', { class: 'unseen' }, 'Locks'), searchForm(prefix), note, items);
  const scope = scopeOf(access, prefix);

  live.start(async (reader) => {
    /** @type {LockPage[]} */
    const pages = await Promise.all([
      ...scope.prefixes.map((one) => reader.get('v1/locks', { prefix: one, queue: true })),
      ...scope.names.map((one) => singleLock(reader, one)),
    ]);
    const listed = pages.flatMap((page) => page.items);
    const crowded = listed.filter((lock) => lock.queueIsLonger && lock.queue.length <= WAITERS_MAX).slice(0, COUNTED_MAX);
    const locks = (await Promise.all(listed.map(async (lock) => (crowded.includes(lock) ? (await singleLock(reader, lock.name)).items : lock)))).flat();
    rows(items, locks, (lock) => lock.name, lockRow);
    currentText(note, words(locks, pages.some((page) => page.more), prefix, scope), locks.length > 0 ? 'Last known holders:' : 'No holder is known.');
  });
}

/**
 * @param {Access} access
 * @param {string} prefix
 * @returns {Scope}
 */
function scopeOf(access, prefix) {
  const granted = grantsWith(access, ['read', 'lock']);
  if (granted.prefixes.some((one) => prefix.startsWith(one))) {
    return { prefixes: [prefix], names: [], isTruncated: false };
  }
  const prefixes = granted.prefixes.filter((one) => one.startsWith(prefix));
  const names = granted.keys.filter((one) => one.startsWith(prefix));
  return { prefixes: prefixes.slice(0, GRANTS_MAX), names: names.slice(0, GRANTS_MAX), isTruncated: Math.max(prefixes.length, names.length) > GRANTS_MAX };
}

/**
 * Reads one lock with up to 1,000 waiters, in the form of a list. A grant for a single name does not permit listing it as a prefix.
 *
 * @param {import('./live.js').Reader} reader
 * @param {string} name
 * @returns {Promise<LockPage>}
 */
async function singleLock(reader, name) {
  try {
    /** @type {HeldLock} */
    const lock = await reader.get('v1/locks', { name, queue: true });
    return { items: [lock], more: false };
  } catch (failure) {
    // A granted key may be binary, or too long for a lock name.
    if (failure instanceof Refused && (failure.code === 'not_held' || failure.status === 400 || failure.status === 413)) {
      return { items: [], more: false };
    }
    throw failure;
  }
}

/**
 * @param {HeldLock[]} locks
 * @param {boolean} areMore
 * @param {string} prefix
 * @param {Scope} scope
 */
function words(locks, areMore, prefix, { prefixes, names, isTruncated }) {
  if (prefixes.length + names.length === 0) {
    return 'You do not have permission to view these locks.';
  }
  if (!prefixes.includes(prefix)) {
    const held = locks.length === 0 ? 'No lock is' : `${areMore ? 'More than ' : ''}${counted(locks.length, 'lock is', 'locks are')}`;
    const quoted = (/** @type {string[]} */ all) => list(all.map((one) => `“${keyName(one)}”`), 'or');
    const where = [prefixes.length > 0 && `under ${quoted(prefixes)}`, names.length > 0 && `with the name ${quoted(names)}`].filter(Boolean).join(', or ');
    return `${held} held ${where}. ${isTruncated ? 'Filter by prefix to find others.' : 'Only locks that you have permission to view are shown.'}`;
  }
  if (locks.length > 0) {
    return areMore ? `Showing the first ${locks.length} locks. Filter by prefix to find others.` : `${counted(locks.length, 'lock is', 'locks are')} held.`;
  }
  return prefix ? `No locks with the prefix “${keyName(prefix)}” are held.` : 'No locks are held. Acquire one with “balsa lock”, “balsa elect” or the API.';
}

/** @returns {import('./dom.js').Row<HeldLock>} */
function lockRow() {
  const name = el('h2');
  const history = el('a', { class: 'note' }, 'Recent holders');
  const holder = el('p', { class: 'holder' });
  const left = el('p', { class: 'note' });
  const queue = el('ol', { class: 'queue' });
  const more = el('p', { class: 'note' });
  return {
    node: el('li', {}, el('div', {}, name, history), el('div', {}, holder, left, queue, more)),
    update(lock) {
      text(name, keyName(lock.name));
      history.href = linkTo('locks', { name: lock.name });
      text(holder, lock.value ? line(lock.value) : 'Held (no holder value; set one with --value)');
      const rest = `${lock.fence}${lock.queue.length > 0 ? '. Waiting:' : ''}`;
      currentText(left, `Expires in ${duration(lock.remainingMillis)} unless renewed; fencing token ${rest}`, `Fencing token ${rest}`);
      rows(queue, lock.queue.slice(0, WAITERS_MAX), (place) => String(place.lease), placeRow);
      const total = `${lock.queueIsLonger ? 'more than ' : ''}${number(lock.queue.length)}`;
      text(more, lock.queueIsLonger || lock.queue.length > WAITERS_MAX ? `Showing the first ${WAITERS_MAX} of ${total} waiters.` : '');
    },
  };
}

/** @returns {import('./dom.js').Row<Place>} */
function placeRow() {
  const node = el('li');
  return { node, update: (place) => text(node, place.value ? line(place.value) : `Unnamed client (lease ${place.lease})`) };
}

/** @param {string} prefix */
function searchForm(prefix) {
  const input = el('input', { id: 'prefix', type: 'text', value: prefix, autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false', 'data-key': '/' });
  return el(
    'form', { class: 'search', onsubmit: (/** @type {Event} */ event) => {
      event.preventDefault();
      location.hash = linkTo('locks', { prefix: input.value || null });
    } },
    el('label', { for: 'prefix' }, 'Lock name prefix'),
    input,
    el('button', { class: 'main' }, 'Filter'),
    el('button', { type: 'button', title: 'Enter the full name of a lock, even a free one', onclick: () => {
      input.focus();
      location.hash = linkTo('locks', { name: input.value || null });
    } }, 'Show history'),
  );
}
