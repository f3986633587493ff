/**
 * The Locks view: each lock's holder, remaining lease time and waiters. Applications' leader elections are implemented as locks,
 * so they appear here too.
 */

import { el, fill, rows, text } from './dom.js';
import { counted, duration, keyName, line, list } from './format.js';
import { currentText } from './live.js';
import { lockHistoryView } from './lock-history.js';
import { here, linkTo } from './place.js';
import { may, prefixesWith } from './rights.js';

const PREFIXES_MAX = 16;

/**
 * @param {import('./live.js').Live} live
 * @param {Access} access
 */
export function locksView(live, access) {
  const name = here().parameters.get('name');
  if (name) {
    lockHistoryView(live, name);
    return;
  }
  const prefix = here().parameters.get('prefix') ?? '';
  const items = el('ul', { class: 'locks' });
  const note = el('p', { class: 'note' }, el('span', { class: 'if-current' }, 'Loading…'));
  fill(live.root, el('h1', { class: 'unseen' }, 'Locks'), searchForm(prefix), note, items);
  const asked = may(access, 'read', prefix) || may(access, 'lock', prefix) ? [prefix] : prefixesWith(access, ['read', 'lock']).filter((one) => one.startsWith(prefix)).slice(0, PREFIXES_MAX);

  live.start(async (reader) => {
    /** @type {LockPage[]} */
    const pages = await Promise.all(asked.map((one) => reader.get('v1/locks', { prefix: one, queue: true })));
    const locks = pages.flatMap((page) => page.items);
    rows(items, locks, (lock) => lock.name, lockRow);
    currentText(note, words(locks, pages.some((page) => page.more), prefix, asked), locks.length > 0 ? 'Last known holders:' : 'No holder is known.');
  });
}

/**
 * @param {HeldLock[]} locks
 * @param {boolean} areMore
 * @param {string} prefix
 * @param {string[]} asked
 */
function words(locks, areMore, prefix, asked) {
  if (asked.length === 0) {
    return 'You do not have permission to view these locks.';
  }
  if (!asked.includes(prefix)) {
    const held = locks.length === 0 ? 'No lock is' : `${areMore ? 'More than ' : ''}${counted(locks.length, 'lock is', 'locks are')}`;
    return `${held} held under ${list(asked.map((one) => `“${keyName(one)}”`), 'or')}. Only locks that you have permission to view are shown.`;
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
      rows(queue, lock.queue, (place) => String(place.lease), placeRow);
      text(more, lock.queueIsLonger ? 'Additional waiters are not shown.' : '');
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
