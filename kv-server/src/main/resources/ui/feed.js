/** A live feed of the latest changes under a prefix, newest first. It shows no times: events carry none, and may arrive late. */

import { Refused } from './api.js';
import { changes } from './changes.js';
import { el, text } from './dom.js';
import { keyName, number } from './format.js';
import { linkTo } from './place.js';
import { preview } from './value.js';

const SHOWN_MAX = 30;

/** @typedef {Extract<WatchEvent, { type: 'put' | 'delete' }>} Change */

/**
 * @param {string} prefix
 * @param {(keys: string[] | null) => void} changed called with the changed keys, or with null if the feed missed changes
 *   because of compaction
 */
export function feed(prefix, changed) {
  const state = el('span', { class: 'note', role: 'status' }, 'connecting…');
  const items = el('ol', { class: 'feed' });
  const node = el('section', { 'aria-labelledby': 'feed-title' }, el('h2', { id: 'feed-title' }, 'Live changes ', state), items);
  let seen = 0;

  const watch = changes(prefix, (events) => {
    const told = /** @type {Change[]} */ (events.filter((event) => event.type === 'put' || event.type === 'delete'));
    if (events.some((event) => event.type === 'compacted')) {
      changed(null);
    }
    if (events.some((event) => event.type === 'no-leader')) {
      text(state, 'paused until this server can reach a leader');
    } else if (told.length > 0 || events.some((event) => event.type === 'progress')) {
      seen += told.length;
      const shown = seen > SHOWN_MAX ? `the latest ${SHOWN_MAX} of ` : '';
      text(state, seen > 0 ? `${shown}${number(seen)} since you opened this view` : 'no changes yet');
    }
    if (told.length > 0) {
      items.prepend(...told.slice(-SHOWN_MAX).reverse().map((change) => entry(change, prefix)));
      [...items.children].slice(SHOWN_MAX).forEach((old) => old.remove());
      changed(told.map((change) => change.key));
    }
  }, (problem) => {
    if (problem) {
      text(state, problem instanceof Refused && problem.status === 403 ? 'you do not have permission to watch these keys' : 'connection lost; reconnecting…');
    }
  });
  return { node, ...watch };
}

/**
 * @param {Change} change
 * @param {string} prefix
 */
function entry(change, prefix) {
  const what = change.type === 'put' ? (change.version === 1 ? 'created' : 'updated') : change.expired ? 'expired' : 'deleted';
  return el(
    'li', { class: change.type },
    el('span', { class: 'revision' }, `revision ${number(change.revision)}`),
    el('span', { class: 'what' }, what),
    el('a', { href: linkTo('keys', { prefix, key: change.key }) }, keyName(change.key, 120)),
    el('span', { class: 'preview' }, change.type === 'put' ? preview(change) : ''),
  );
}
