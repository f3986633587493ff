/**
 * The Locks view: each lock's holder, remaining lease time and waiters. Applications' leader elections are implemented as locks,
 * so they appear here too.
 */

import { Refused } from './api.js';
import { ConfirmedWrite } from './confirmed-write.js';
import { el, fill, rows, text } from './dom.js';
import { counted, duration, keyName, line, list, number } from './format.js';
import { groupOfLock } from './groups.js';
import { currentText } from './live.js';
import { lockHistoryView } from './lock-history.js';
import { LockTally } from './lock-tally.js';
import { Pager } from './pager.js';
import { here, linkTo } from './place.js';
import { grantsWith, may, mayAllUnder } from './rights.js';
import { describe, stepDown } from './writing.js';

/** The most prefixes, and the most single names, that the view loads. Each costs one request per poll. */
const GRANTS_MAX = 16;
/** The most waiters that the server includes in a list of locks. */
const WAITERS_MAX = 10;
/** The most locks for which the view counts a longer queue. Each costs one request per poll. */
const COUNTED_MAX = 8;

/** @typedef {{ prefixes: string[], names: string[], isTruncated: boolean }} Scope the locks that the view requests */
/** @typedef {{ prefix: string, cursor: string }[]} Cursors where a page begins, for each prefix that has locks left */

/**
 * @param {import('./live.js').Live} live
 * @param {Access} access
 */
export function locksView(live, access) {
  const name = here().parameters.get('name');
  const history = here().parameters.get('history');
  const mayList = (/** @type {string} */ names) => mayAllUnder(access, 'read', names) || mayAllUnder(access, 'lock', names);
  if (name) {
    lockHistoryView(live, { name }, may(access, 'read', name) || may(access, 'lock', name));
    return;
  }
  if (history !== undefined) {
    lockHistoryView(live, { prefix: history }, mayList(history));
    return;
  }
  const prefix = here().parameters.get('prefix') ?? '';
  const items = el('ul', { class: 'locks' });
  const note = el('p', { class: 'note' }, el('span', { class: 'if-current' }, 'Loading…'));
  const tally = new LockTally();
  /** @type {Pager<Cursors>} */
  const pager = new Pager(live);
  const historyLink = mayList(prefix) && el('a', { class: 'note', href: linkTo('locks', { history: prefix }) }, 'Recent holders of these locks');
  fill(live.root, el('h1', { class: 'unseen' }, 'Locks'), searchForm(prefix), note, historyLink, tally.node, pager.node, items);
  const scope = scopeOf(access, prefix);

  live.start(async (reader) => {
    const singles = (await Promise.all(scope.names.map((one) => singleLock(reader, one)))).flatMap((page) => page.items);
    const page = await pager.load((cursors) => readPage(reader, scope, cursors));
    const listed = page.isFirst && !page.next ? { locks: page.locks, more: false } : await tally.read(reader, scope.prefixes);
    const all = { locks: [...listed.locks, ...singles], more: listed.more };
    rows(items, page.isFirst ? [...page.locks, ...singles] : page.locks, (lock) => lock.name, () => lockRow(live, access));
    tally.show(all);
    currentText(note, words(all.locks, all.more, prefix, scope), all.locks.length > 0 ? 'Last known holders:' : 'No holder is known.');
  });
}

/**
 * Reads one page of each prefix that has locks left.
 *
 * @param {import('./live.js').Reader} reader
 * @param {Scope} scope
 * @param {Cursors | undefined} cursors undefined for the first page
 */
async function readPage(reader, scope, cursors) {
  const pages = await Promise.all((cursors ?? scope.prefixes.map((prefix) => ({ prefix }))).map(async (position) => (
    { .../** @type {LockPage} */ (await reader.get('v1/locks', { ...position, queue: true })), prefix: position.prefix }
  )));
  const listed = pages.flatMap((page) => page.items);
  const crowded = listed.filter((lock) => lock.queueIsLonger && lock.queue.length <= WAITERS_MAX).slice(0, COUNTED_MAX);
  const locks = (await Promise.all(listed.map(async (lock) => (crowded.includes(lock) ? (await singleLock(reader, lock.name)).items : lock)))).flat();
  const next = pages.flatMap(({ prefix, cursor }) => (cursor ? { prefix, cursor } : []));
  return { locks, isFirst: cursors === undefined, next: next.length > 0 ? next : undefined };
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
    return areMore ? `More than ${counted(locks.length, 'lock is', 'locks are')} held. Filter by prefix to count them.` : `${counted(locks.length, 'lock is', 'locks are')} held.`;
  }
  return prefix ? `No locks with the prefix “${keyName(prefix)}” are held.` : 'No locks are held. Acquire one with “balsa lock”, “balsa elect” or the API.';
}

/**
 * @param {import('./live.js').Live} live
 * @param {Access} access
 * @returns {import('./dom.js').Row<HeldLock>}
 */
function lockRow(live, access) {
  const name = el('h2');
  const history = el('a', { class: 'note' }, 'Recent holders');
  const holder = el('p', { class: 'holder' });
  const left = el('p', { class: 'note' });
  const queue = el('ol', { class: 'queue' });
  const more = el('p', { class: 'note' });
  const drain = el('a', { class: 'note' }, 'To move this partition, drain its worker');
  const action = new ConfirmedWrite();
  return {
    node: el('li', {}, el('div', {}, name, history), el('div', {}, holder, left, queue, more, drain, action.node)),
    update(lock) {
      text(name, keyName(lock.name));
      history.href = linkTo('locks', { name: lock.name });
      text(holder, lock.value ? line(lock.value) : 'Held (no holder value; set one with --value)');
      const rest = `${lock.fence}${lock.queue.length > 0 ? '. Waiting:' : ''}`;
      currentText(left, `Expires in ${duration(lock.remainingMillis)} unless renewed; fencing token ${rest}`, `Fencing token ${rest}`);
      rows(queue, lock.queue.slice(0, WAITERS_MAX), (place) => String(place.lease), placeRow);
      const total = `${lock.queueIsLonger ? 'more than ' : ''}${number(lock.queue.length)}`;
      text(more, lock.queueIsLonger || lock.queue.length > WAITERS_MAX ? `Showing the first ${WAITERS_MAX} of ${total} waiters.` : '');
      const group = groupOfLock(lock.name);
      drain.hidden = group === undefined;
      drain.href = linkTo('partitions', { group });
      action.update((group === undefined || lock.queue.length > 0) && may(access, 'lock', lock.name) ? stepDownOffer(live, lock) : null);
    },
  };
}

/**
 * @param {import('./live.js').Live} live
 * @param {HeldLock} lock
 * @returns {import('./confirmed-write.js').Offer}
 */
function stepDownOffer(live, lock) {
  const holder = `${lock.value ? `“${line(lock.value, 80)}”` : 'the holder'} (fencing token ${lock.fence})`;
  return {
    label: 'Ask to step down',
    question: `The first waiter takes over from ${holder} within ${duration(lock.ttlMillis)}.`,
    confirmation: 'Confirm step-down',
    async send() {
      const result = await stepDown(lock);
      live.poll();
      return result.is === 'done' ? [`Asked ${holder} to step down.`] : describe(result, 'holder', 'asked to step down');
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
