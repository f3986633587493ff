/** The detail pane of one key: its value, metadata and actions. */

import { Refused } from './api.js';
import { el, fill } from './dom.js';
import { bytes, keyName, number } from './format.js';
import { keyEditor } from './key-editor.js';
import { KeyVersions } from './key-versions.js';
import { may } from './rights.js';
import { forgetEdits } from './unsaved.js';
import { showValue, sizeOf, whyNotEdited } from './value.js';
import { read, remove } from './writing.js';

/**
 * @param {import('./live.js').Live} live
 * @param {string} key
 * @param {Access} access
 * @param {() => void} close
 */
export function keyDetail(live, key, access, close) {
  /** @type {KeyValue | null | undefined} undefined until the key has been read, and null if the key does not exist */
  let item;
  /** @type {ReturnType<typeof keyEditor> | null} */
  let editor = null;
  const content = el('div');
  const versions = new KeyVersions(live, key, may(access, 'write', key));
  const title = el('h2', { tabindex: -1 }, keyName(key));
  const node = el('section', { class: 'detail-pane', 'aria-label': 'Key' }, el('button', { type: 'button', class: 'quiet close', onclick: close }, 'Close ', el('kbd', {}, 'Esc')), title, content, versions.node);

  /**
   * Reloads the key, without closing an open editor.
   *
   * @param {import('./live.js').Reader} reader
   * @returns {Promise<number | null>} the key's revision, 0 if it does not exist, or null if the server rejects the request
   */
  async function load(reader) {
    try {
      const now = await read(key, reader);
      if (editor) {
        editor.changed(now);
      } else if (item === undefined || now?.modRevision !== item?.modRevision) {
        item = now;
        show();
      }
      return now?.modRevision ?? 0;
    } catch (failure) {
      // A forbidden or invalid key concerns only this pane. It then shows no data, so the rest of the view is still current.
      const isRejected = !editor && failure instanceof Refused && failure.status < 500 && failure.status !== 429;
      if (isRejected || item === undefined) {
        item = undefined;
        fill(content, el('p', { role: 'alert' }, `Could not load the key: ${/** @type {Error} */ (failure).message}.`));
        versions.node.hidden = true;
      }
      if (isRejected) {
        return null;
      }
      throw failure;
    }
  }

  /** Shows the key without waiting for a poll. The next poll loads its versions. */
  async function reload() {
    item = undefined;
    await live.run(load);
    live.poll();
  }

  function show() {
    versions.node.hidden = false;
    if (!item) {
      fill(content, el('p', {}, 'This key does not exist.'), may(access, 'write', key) && el('button', { type: 'button', class: 'main', onclick: edit }, 'Create key'));
      return;
    }
    const value = el('div');
    showValue(value, item);
    const actions = may(access, 'write', key) ? actionBar(item, edit, removeIt) : el('p', { class: 'note' }, 'You have read-only access to this key.');
    fill(content, value, facts(item), actions);
  }

  /** @param {KeyValue} shown */
  async function removeIt(shown) {
    const result = await remove(shown);
    await reload();
    if (result.is !== 'done') {
      const why = result.is === 'overtaken' ? 'another client changed the key. Review it and try again' : result.why;
      content.prepend(el('p', { class: 'notice', role: 'alert' }, el('strong', {}, result.is === 'unknown' ? 'The key may or may not have been deleted: ' : 'Not deleted: '), `${why}.`));
    }
  }

  function edit() {
    editor = keyEditor(key, item ?? null, () => {
      forgetEdits();
      editor = null;
      void reload().then(() => title.focus());
    });
    fill(content, editor.node);
    versions.node.hidden = true;
    editor.focus();
  }

  void reload().then(() => title.focus());
  return {
    node,
    /** @param {import('./live.js').Reader} reader */
    async refresh(reader) {
      const revision = await load(reader);
      if (revision !== null) {
        await versions.refresh(reader, revision);
      }
    },
  };
}

/**
 * @param {KeyValue} item
 * @param {() => void} edit
 * @param {(item: KeyValue) => Promise<void>} removeIt
 */
function actionBar(item, edit, removeIt) {
  const reason = whyNotEdited(item);
  const bar = el('div', { class: 'actions' });
  const ask = () => {
    const sure = el('button', { type: 'button', class: 'danger', onclick: () => void removeIt(item) }, 'Confirm delete');
    fill(bar, sure, el('button', { type: 'button', onclick: offer }, 'Cancel'));
    sure.focus();
  };
  const offer = () => fill(
    bar,
    !reason && el('button', { type: 'button', class: 'main', 'data-key': 'e', onclick: edit }, 'Edit'),
    el('button', { type: 'button', onclick: ask }, 'Delete'),
    reason && el('span', { class: 'note' }, reason),
  );
  offer();
  return bar;
}

/** @param {KeyValue} item */
function facts(item) {
  const known = [
    ['Size', bytes(sizeOf(item))],
    ['Modified', `at revision ${number(item.modRevision)} (version ${number(item.version)})`],
    ['Created', `at revision ${number(item.createRevision)}`],
    ['Expires', item.lease ? `when lease ${item.lease} expires` : 'never'],
  ];
  return el('dl', { class: 'facts' }, ...known.map(([name = '', value = '']) => el('div', {}, el('dt', {}, name), el('dd', {}, value))));
}
