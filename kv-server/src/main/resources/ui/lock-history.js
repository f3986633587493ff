/** A lock's recent holders as a timeline, the latest first. */

import { Refused, Silent, getEvenIfStale } from './api.js';
import { el, fill, rows, text } from './dom.js';
import { duration, keyName, line, time } from './format.js';
import { linkTo } from './place.js';
import { repeat } from './repeat.js';

const EVERY_MILLIS = 2_000;
const FAILURES = new Map([
  ['failed', 'failed'],
  ['check_failed', 'failed its health check'],
  ['time_limit', 'exceeded a time limit'],
  ['not_renewed', 'could not renew its lease'],
]);

/**
 * @param {Element} root
 * @param {string} name
 */
export function lockHistoryView(root, name) {
  const note = el('p', { class: 'note' }, 'Loading…');
  const items = el('ol', { class: 'timeline' });
  fill(root, el('section', { class: 'lock-history' }, el('a', { href: linkTo('locks') }, 'All locks'), el('h1', {}, `Holders of ${keyName(name)}`), note, items));

  const loop = repeat(EVERY_MILLIS, async () => {
    try {
      /** @type {{ body: LockHistory, isStale: boolean }} */
      const { body, isStale } = await getEvenIfStale('v1/lock-history', { name });
      rows(items, body.holders, (hold) => `${hold.fence} ${isStale}`, () => holdRow(isStale));
      text(note, [
        isStale && 'No leader is available, so this list may be out of date.',
        body.holders.length === 0 && 'No holder is recorded.',
        `The history of ${body.server} is complete since ${time(new Date(body.completeSince))}. Other servers may know earlier holders.`,
        `Times are in ${Intl.DateTimeFormat().resolvedOptions().timeZone}.`,
      ].filter(Boolean).join(' '));
    } catch (failure) {
      if (!(failure instanceof Refused || failure instanceof Silent)) {
        throw failure;
      }
      text(note, `Could not load the history: ${failure.message}. Retrying automatically.`);
    }
  }, () => text(note, 'Waiting for the server. The holders shown may be outdated.'));
  return { stop: loop.stop };
}

/**
 * @param {boolean} isStale
 * @returns {import('./dom.js').Row<Hold>}
 */
function holdRow(isStale) {
  const holder = el('strong', { class: 'holder' });
  const state = el('span', { class: 'state' });
  const details = el('p');
  const reason = el('p', { class: 'reason' });
  const node = el('li', {}, el('div', { class: 'moment' }, holder, state), details, reason);
  return {
    node,
    update(hold) {
      node.classList.toggle('current', hold.state === 'held');
      node.classList.toggle('lost', hold.state === 'expired' || hold.state === 'revoked' || FAILURES.has(hold.reportedCause ?? ''));
      text(holder, hold.value ? line(hold.value) : 'No holder value');
      text(state, isStale && hold.state === 'held' ? 'last known holder' : stateOf(hold));
      text(reason, reasonOf(hold));
      reason.toggleAttribute('hidden', reasonOf(hold) === '');
      text(details, `${periodOf(hold)}; fencing token ${hold.fence}${hold.user === null ? '' : `; user ${hold.user}`}`);
    },
  };
}

/** @param {Hold} hold */
function stateOf({ state, user, endedBy }) {
  switch (state) {
    case 'held': return 'current holder';
    case 'expired': return 'expired: not renewed in time';
    case 'unknown': return 'ended: this server did not see how';
    case 'abandoned': return 'abandoned: the client had disconnected or lost its permission';
    default: return endedBy === null || endedBy === user ? state : `${state} by ${endedBy}`;
  }
}

/** @param {Hold} hold */
function reasonOf({ askedToStepDown, askedBy, reportedCause, reportedText }) {
  return [
    askedToStepDown && `Asked to step down${askedBy ? ` by ${askedBy}` : ''}.`,
    reportedCause && `The holder reports that it ${FAILURES.get(reportedCause) ?? reportedCause}${reportedText ? `: “${reportedText}”` : '.'}`,
  ].filter(Boolean).join(' ');
}

/** @param {Hold} hold */
function periodOf({ state, start, end }) {
  const at = (/** @type {string | null} */ instant) => (instant === null ? 'an unknown time' : time(new Date(instant)));
  if (state === 'held') {
    return `Since ${at(start)}`;
  }
  if (start === null && end === null) {
    return 'Times unknown';
  }
  return `From ${at(start)} to ${at(end)}${start === null || end === null ? '' : ` (${duration(Date.parse(end) - Date.parse(start))})`}`;
}
