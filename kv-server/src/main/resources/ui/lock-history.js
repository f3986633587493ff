/** A lock's recent holders as a timeline, the latest first. */

import { el, fill, rows, text } from './dom.js';
import { duration, keyName, line, time } from './format.js';
import { currentText } from './live.js';
import { linkTo } from './place.js';

const FAILURES = new Map([
  ['failed', 'failed'],
  ['check_failed', 'failed its health check'],
  ['time_limit', 'exceeded a time limit'],
  ['not_renewed', 'could not renew its lease'],
]);

/**
 * @param {import('./live.js').Live} live
 * @param {string} name
 * @param {boolean} isPermitted
 */
export function lockHistoryView(live, name, isPermitted) {
  const note = el('p', { class: 'note' }, el('span', { class: 'if-current' }, 'Loading…'));
  const items = el('ol', { class: 'timeline' });
  fill(live.root, el('section', { class: 'lock-history' }, el('a', { href: linkTo('locks') }, 'All locks'), el('h1', {}, `Holders of ${keyName(name)}`), note, items));

  live.start(async (reader) => {
    if (!isPermitted) {
      text(note, 'You do not have permission to view this lock.');
      return;
    }
    /** @type {LockHistory} */
    const { holders, server, completeSince } = await reader.get('v1/lock-history', { name });
    rows(items, holders, (hold) => String(hold.fence), holdRow);
    text(note, [
      holders.length === 0 && 'No holder is recorded.',
      `The history of ${server} is complete since ${time(new Date(completeSince))}. Other servers may know earlier holders.`,
      `Times are in ${Intl.DateTimeFormat().resolvedOptions().timeZone}.`,
    ].filter(Boolean).join(' '));
  });
}

/** @returns {import('./dom.js').Row<Hold>} */
function holdRow() {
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
      if (hold.state === 'held') {
        currentText(state, 'current holder', 'last known holder');
      } else {
        text(state, endOf(hold));
      }
      text(reason, reasonOf(hold));
      reason.toggleAttribute('hidden', reasonOf(hold) === '');
      text(details, `${periodOf(hold)}; fencing token ${hold.fence}${hold.user === null ? '' : `; user ${hold.user}`}`);
    },
  };
}

/** @param {Hold} hold */
function endOf({ state, user, endedBy }) {
  switch (state) {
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
