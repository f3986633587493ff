/** The Partitions view: the groups of partitioned services, and the workers and shares of one group. */

import { ConfirmedWrite } from './confirmed-write.js';
import { el, fill, rows, text } from './dom.js';
import { drainOffer } from './drain.js';
import { counted, keyName, number, ranges } from './format.js';
import { candidates, drainKey, prefixOf, readGroup } from './groups.js';
import { currentText } from './live.js';
import { here, linkTo } from './place.js';
import { may, mayAllUnder } from './rights.js';

/** The most folders that the list checks. Each costs one request per poll, and a group at least two. */
const FOLDERS_MAX = 100;

/** @typedef {import('./groups.js').Group} Group */

/**
 * @param {import('./live.js').Live} live
 * @param {Access} access
 */
export function partitionsView(live, access) {
  const name = here().parameters.get('group');
  const note = el('p', { class: 'note' }, el('span', { class: 'if-current' }, 'Loading…'));
  if (name) {
    showGroup(live, access, name, note);
  } else {
    listGroups(live, access, note);
  }
}

/**
 * @param {import('./live.js').Live} live
 * @param {Access} access
 * @param {HTMLElement} note
 */
function listGroups(live, access, note) {
  const list = table('groups', 'Group', 'Partitions', 'Workers', 'Drained', 'Unowned', 'Moving');
  fill(live.root, el('section', { class: 'partitions' }, el('h1', {}, 'Partitions'), note, list.node));
  live.start(async (reader) => {
    const names = await candidates(reader, access);
    const groups = (await Promise.all(names.slice(0, FOLDERS_MAX).map((name) => readGroup(reader, name)))).filter((group) => group !== null);
    list.show(groups, (group) => group.name, ({ name }) => row([el('a', { href: linkTo('partitions', { group: name }) }, keyName(name))], 5, (group) => [
      group.partitions,
      group.workers.filter((worker) => worker.state !== 'absent').length,
      group.workers.filter((worker) => worker.drain).length,
      unowned(group),
      group.unsettled.length - unowned(group),
    ].map(number)));
    currentText(note, [
      groups.length === 0 ? 'No group of workers was found.' : `${counted(groups.length, 'group')} of workers.`,
      names.length > FOLDERS_MAX && `Only the first ${FOLDERS_MAX} folders of “partitions/” were checked; “balsa partitions” checks all.`,
      !mayAllUnder(access, 'read', 'partitions/') && 'Only groups that you have permission to view are shown.',
    ].filter(Boolean).join(' '), groups.length > 0 ? 'Last known groups:' : 'No group is known.');
  });
}

/**
 * @param {import('./live.js').Live} live
 * @param {Access} access
 * @param {string} name
 * @param {HTMLElement} note
 */
function showGroup(live, access, name, note) {
  const workers = table('workers', 'Worker', 'State', 'Assigned', 'Held', 'Held partitions');
  const problems = table('unsettled', 'Problem', 'Held by', 'Assigned to', 'Partitions');
  const isPermitted = mayAllUnder(access, 'read', prefixOf(name));
  const history = el('a', { href: linkTo('locks', { history: prefixOf(name) }), hidden: !isPermitted }, 'Recent moves');
  fill(live.root, el(
    'section', { class: 'partitions' },
    el('div', { class: 'actions' }, el('a', { href: linkTo('partitions') }, 'All groups'), history),
    el('h1', {}, `Partitions of ${keyName(name)}`), note, workers.node, problems.node,
  ));
  live.start(async (reader) => {
    if (!isPermitted) {
      text(note, 'You do not have permission to view this group.');
      return;
    }
    const group = await readGroup(reader, name);
    const offerFor = (/** @type {import('./groups.js').Worker} */ worker) => (
      group && may(access, 'write', drainKey(name, worker.name)) ? drainOffer(group, worker, () => live.poll()) : null
    );
    workers.show((group?.workers ?? []).map((worker) => ({ ...worker, offer: offerFor(worker) })), (worker) => worker.name, workerRow);
    const causes = Map.groupBy(group?.unsettled ?? [], ({ holder, assigned }) => JSON.stringify([holder, assigned]));
    problems.show([...causes], ([cause]) => cause, ([, [first]]) => row([first?.holder === undefined ? 'unowned' : 'moving'], 3, ([, all]) => [
      keyName(first?.holder ?? '–'), keyName(first?.assigned ?? '–'), ranges(all.map((it) => it.partition)),
    ]));
    currentText(note, group ? summary(group) : 'This group does not exist.', group ? 'Last known workers:' : 'No worker is known.');
  });
}

/** @param {Group} group */
function unowned({ unsettled }) {
  return unsettled.filter((it) => it.holder === undefined).length;
}

/** @param {Group} group */
function summary(group) {
  const moving = group.unsettled.length - unowned(group);
  if (group.unsettled.length === 0) {
    return group.partitions === 0 ? 'No worker has joined yet.' : `${counted(group.partitions, 'partition')}, each held by its assigned worker.`;
  }
  const advice = moving > 0 ? ' If a move lasts, its task does not stop.' : '';
  return `${counted(group.partitions, 'partition')}: ${number(unowned(group))} unowned, ${number(moving)} moving.${advice}`;
}

/**
 * @param {import('./groups.js').Worker & { offer: import('./confirmed-write.js').Offer | null }} first
 * @returns {import('./dom.js').Row<typeof first>}
 */
function workerRow(first) {
  const action = new ConfirmedWrite();
  const { node, update } = row([el('span', { class: 'holder' }, keyName(first.name)), action.node], 4, (/** @type {typeof first} */ worker) => [
    [worker.state === 'rejected' ? `rejected (expects ${counted(worker.expected ?? 0, 'partition')})` : worker.state, worker.drain && worker.state !== 'drained' && 'drained'].filter(Boolean).join(', '),
    number(worker.assigned.length),
    number(worker.held.length),
    ranges(worker.held) || '–',
  ]);
  return {
    node,
    update(worker) {
      update(worker);
      action.update(worker.offer);
    },
  };
}

/**
 * Creates a table that is hidden while it has no rows.
 *
 * @param {string} style the CSS class
 * @param {string[]} heads
 */
function table(style, ...heads) {
  const body = el('tbody');
  const node = el('table', { class: style, hidden: true }, el('thead', {}, el('tr', {}, ...heads.map((head) => el('th', { scope: 'col' }, head)))), body);
  return {
    node,
    /**
     * @template T
     * @param {T[]} items
     * @param {(item: T) => string} keyOf
     * @param {(item: T) => import('./dom.js').Row<T>} make
     */
    show(items, keyOf, make) {
      rows(body, items, keyOf, make);
      node.hidden = items.length === 0;
    },
  };
}

/**
 * @template T
 * @param {import('./dom.js').Child[]} head
 * @param {number} columns the number of cells after the head
 * @param {(item: T) => string[]} textsOf
 * @returns {import('./dom.js').Row<T>}
 */
function row(head, columns, textsOf) {
  const cells = Array.from({ length: columns }, () => el('td'));
  return {
    node: el('tr', {}, el('th', { scope: 'row' }, ...head), ...cells),
    update(item) {
      const texts = textsOf(item);
      cells.forEach((cell, i) => text(cell, texts[i] ?? ''));
    },
  };
}
