/** The recent holders of a lock, or of all locks with a prefix, as a timeline, the latest first. */

import { el, fill, rows, text } from './dom.js';
import { duration, keyName, line, time } from './format.js';
import { currentText } from './live.js';
import { Pager } from './pager.js';
import { here, linkTo } from './place.js';

const FAILURES = new Map([
  ['failed', 'failed'],
  ['check_failed', 'failed its health check'],
  ['time_limit', 'exceeded a time limit'],
  ['not_renewed', 'could not renew its lease'],
]);

/**
 * @param {import('./live.js').Live} live
 * @param {{ name: string } | { prefix: string }} subject
 * @param {boolean} isPermitted
 */
export function lockHistoryView(live, subject, isPermitted) {
  const isSingle = 'name' in subject;
  const until = isSingle ? null : new Date(here().parameters.get('until') ?? '').toJSON(); // Null unless it is a valid time.
  const title = isSingle ? keyName(subject.name) : subject.prefix ? `the locks under ${keyName(subject.prefix)}` : 'all locks';
  const note = el('p', { class: 'note' }, el('span', { class: 'if-current' }, 'Loading…'));
  const items = el('ol', { class: 'timeline' });
  /** @type {Pager<string>} */
  const pager = new Pager(live);
  fill(live.root, el(
    'section', { class: 'lock-history' },
    el('a', { href: linkTo('locks') }, 'All locks'), el('h1', {}, `Holders of ${title}`), !isSingle && untilForm(subject.prefix, until), note, pager.node, items,
  ));

  live.start(async (reader) => {
    if (!isPermitted) {
      text(note, `You do not have permission to view ${isSingle ? 'this lock' : 'these locks'}.`);
      return;
    }
    const { holders, server, completeSince } = await pager.load(async (cursor) => {
      /** @type {LockHistory} */
      const page = await reader.get('v1/lock-history', { ...subject, until, cursor });
      return { ...page, next: page.cursor };
    });
    rows(items, holders, (hold) => String(hold.fence), holdRow);
    text(note, [
      holders.length === 0 && 'No holder is recorded.',
      `The history of ${server} is complete since ${time(new Date(completeSince))}. Other servers may know earlier holders.`,
      `Times are in ${Intl.DateTimeFormat().resolvedOptions().timeZone}.`,
    ].filter(Boolean).join(' '));
  });
}

/**
 * @param {string} prefix
 * @param {string | null} until
 */
function untilForm(prefix, until) {
  const date = new Date(until ?? 0);
  const local = until && new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toJSON().slice(0, 19);
  const input = el('input', { id: 'until', type: 'datetime-local', step: 1, value: local });
  return el(
    'form', { class: 'search', onsubmit: (/** @type {Event} */ event) => {
      event.preventDefault();
      location.hash = linkTo('locks', { history: prefix, until: new Date(input.value).toJSON() });
    } },
    el('label', { for: 'until' }, 'Show changes until'),
    input,
    el('button', { class: 'main' }, 'Show'),
  );
}

/**
 * @param {Hold} first
 * @returns {import('./dom.js').Row<Hold>}
 */
function holdRow({ name }) {
  const lock = name !== undefined && el('a', { class: 'holder', href: linkTo('locks', { name }) }, keyName(name));
  const holder = el('strong', { class: 'holder' });
  const state = el('span', { class: 'state' });
  const details = el('p');
  const reason = el('p', { class: 'reason' });
  const node = el('li', {}, el('div', { class: 'moment' }, lock, holder, state), details, reason);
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
