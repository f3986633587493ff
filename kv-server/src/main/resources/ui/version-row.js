/** The row for one version of a key. It shows the changes made in that version, and a button that restores the version. */

import { ConfirmButton } from './confirm-button.js';
import { diff } from './diff.js';
import { el, fill, text } from './dom.js';
import { exactTime, number } from './format.js';
import { currentText } from './live.js';
import { preview, showValue } from './value.js';
import { describe, restore } from './writing.js';

/**
 * @typedef {object} Context
 * @property {KeyVersion} version
 * @property {KeyVersion | undefined} older the previous version, if it has been loaded
 * @property {KeyValue | null} current the key's current version, or null if the key does not exist now
 */

/**
 * @param {Context} initial
 * @param {boolean} mayWrite
 * @param {() => void} started called before an attempt to restore the version
 * @param {(message: Node, revision: number | undefined) => void} finished called with the outcome of an attempt to restore the
 *   version, and with the new revision if it succeeded
 */
export function versionRow(initial, mayWrite, started, finished) {
  let context = initial;
  let isConfirming = false;
  const { version } = initial;
  const when = el('time', { class: 'note', hidden: true });
  const tag = el('span', { class: 'note' });
  const what = version.type === 'put' ? el('span', { class: 'preview' }, preview(version)) : el('span', { class: 'note' }, version.expired ? 'expired' : 'deleted');
  const body = el('div', { class: 'version' });
  const summary = el('summary', {}, `Revision ${number(version.revision)} `, when, ' ', tag, ' ', what);
  const details = el('details', { ontoggle: render }, summary, body);

  /** Renders the row's body. The body of a collapsed row stays empty, to avoid computing its diff. */
  function render() {
    isConfirming = false;
    fill(body, ...(details.open ? [...change(context), actions()] : []));
  }

  function actions() {
    if (version.type !== 'put' || version.revision === context.current?.modRevision || !mayWrite) {
      return null;
    }
    return el('div', { class: 'actions' }, version.leaseEnded
      ? el('span', { class: 'note' }, `This version cannot be restored, because its lease ${version.lease} has ended.`)
      : el('button', { type: 'button', onclick: () => confirm(version) }, 'Restore this version'));
  }

  /** @param {KeyValue} target */
  function confirm(target) {
    isConfirming = true;
    const seen = context.current; // The restore succeeds only if the key still has this version, which the diff below shows.
    const sure = new ConfirmButton('main', 'Confirm restore', async () => {
      cancel.disabled = true;
      started();
      const result = await restore(seen, target);
      details.open = false;
      finished(report(result, target), result.is === 'done' ? result.revision : undefined);
    });
    const cancel = el('button', { type: 'button', onclick: () => {
      render();
      summary.focus();
    } }, 'Cancel');
    const expiry = target.lease ? `The key will expire with lease ${target.lease}.` : seen?.lease ? 'The key will no longer expire.' : null;
    fill(
      body,
      el('p', { class: 'note' }, seen ? `Restoring changes the current value (revision ${number(seen.modRevision)}) as follows:` : 'Restoring creates the key with this value:'),
      diff(seen, target),
      expiry && el('p', { class: 'note' }, expiry),
      el('div', { class: 'actions' }, sure.node, cancel, sure.progress),
    );
    sure.ask();
    sure.node.focus();
  }

  return {
    node: el('li', {}, details),
    /** @param {Context} next */
    update(next) {
      const isDifferent = next.older?.revision !== context.older?.revision || next.current?.modRevision !== context.current?.modRevision;
      context = next;
      showTime(when, next.version);
      const isCurrent = version.revision === next.current?.modRevision;
      currentText(tag, isCurrent ? 'current' : '', isCurrent ? 'last known' : '');
      if (isDifferent && !isConfirming) {
        render();
      }
    },
  };
}

/**
 * @param {HTMLTimeElement} into
 * @param {KeyVersion} version
 */
function showTime(into, version) {
  if (version.time) {
    const date = new Date(version.time);
    Object.assign(into, { hidden: false, dateTime: version.time, title: date.toLocaleString('en', { dateStyle: 'long', timeStyle: 'long', hourCycle: 'h23' }) });
    text(into, exactTime(date));
  }
}

/** @param {Context} context */
function change({ version, older }) {
  const before = older?.type === 'put' ? older : null;
  if (version.type === 'delete') {
    return [el('p', { class: 'note' }, version.expired ? 'The key was deleted because its lease expired.' : 'The key was deleted.'), before && diff(before, null)];
  }
  if (before) {
    return [el('p', { class: 'note' }, `Changes since revision ${number(before.modRevision)}:`), diff(before, version)];
  }
  const value = el('div');
  showValue(value, version);
  return [el('p', { class: 'note' }, version.version === 1 ? 'The key was created with this value:' : 'The value at this revision:'), value];
}

/**
 * @param {import('./writing.js').Result} result
 * @param {KeyValue} target
 */
function report(result, target) {
  if (result.is === 'done') {
    return el('p', { class: 'note', role: 'status' }, `Restored the value of revision ${number(target.modRevision)} as a new version.`);
  }
  return el('p', { class: 'notice', role: 'alert' }, ...describe(result, 'version', 'restored'));
}
