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

/** @typedef {import('./live.js').Reader} Reader */

export class KeyDetail {
  /** @type {KeyValue | null | undefined} undefined until the key has been read, and null if the key does not exist */
  #item;
  /** @type {ReturnType<typeof keyEditor> | null} */
  #editor = null;
  #content = el('div');
  #title;
  #versions;
  #live;
  #key;
  #mayWrite;

  /**
   * @param {import('./live.js').Live} live
   * @param {string} key
   * @param {Access} access
   * @param {() => void} close
   */
  constructor(live, key, access, close) {
    this.#live = live;
    this.#key = key;
    this.#mayWrite = may(access, 'write', key);
    this.#title = el('h2', { tabindex: -1 }, keyName(key));
    this.#versions = new KeyVersions(live, key, this.#mayWrite);
    const closeButton = el('button', { type: 'button', class: 'quiet close', onclick: close }, 'Close ', el('kbd', {}, 'Esc'));
    this.node = el('section', { class: 'detail-pane', 'aria-label': 'Key' }, closeButton, this.#title, this.#content, this.#versions.node);
    void this.#reload().then(() => this.#title.focus());
  }

  /** @param {Reader} reader */
  async refresh(reader) {
    const revision = await this.#load(reader);
    if (revision !== null) {
      await this.#versions.refresh(reader, revision);
    }
  }

  /**
   * Loads the key, without closing an open editor.
   *
   * @param {Reader} reader
   * @returns {Promise<number | null>} the key's revision, 0 if it does not exist, or null if the server rejects the request
   */
  async #load(reader) {
    try {
      const now = await read(this.#key, reader);
      if (this.#editor) {
        this.#editor.changed(now);
      } else if (this.#item === undefined || now?.modRevision !== this.#item?.modRevision) {
        this.#show(now);
      }
      return now?.modRevision ?? 0;
    } catch (failure) {
      // A forbidden or invalid key concerns only this pane. It then shows no data, so the rest of the view is still current.
      const isRejected = !this.#editor && failure instanceof Refused && failure.status < 500 && failure.status !== 429;
      if (isRejected || (!this.#editor && this.#item === undefined)) {
        this.#item = undefined;
        fill(this.#content, el('p', { role: 'alert' }, `Could not load the key: ${/** @type {Error} */ (failure).message}.`));
        this.#versions.node.hidden = true;
      }
      if (isRejected) {
        return null;
      }
      throw failure;
    }
  }

  /** Shows the key without waiting for a poll, and then starts one, which loads its versions. */
  async #reload() {
    this.#item = undefined;
    await this.#live.run((reader) => this.#load(reader));
    this.#live.poll();
  }

  /** @param {KeyValue | null} item */
  #show(item) {
    this.#item = item;
    this.#versions.node.hidden = false;
    const edit = () => this.#edit(item);
    if (!item) {
      fill(this.#content, el('p', {}, 'This key does not exist.'), this.#mayWrite && el('button', { type: 'button', class: 'main', onclick: edit }, 'Create key'));
      return;
    }
    const value = el('div');
    showValue(value, item);
    const actions = this.#mayWrite ? actionBar(item, edit, (shown) => this.#remove(shown)) : el('p', { class: 'note' }, 'You have read-only access to this key.');
    fill(this.#content, value, facts(item), actions);
  }

  /** @param {KeyValue} shown */
  async #remove(shown) {
    const result = await remove(shown);
    await this.#reload();
    if (result.is !== 'done') {
      const why = result.is === 'overtaken' ? 'another client changed the key. Review it and try again' : result.why;
      this.#content.prepend(el('p', { class: 'notice', role: 'alert' }, el('strong', {}, result.is === 'unknown' ? 'The key may or may not have been deleted: ' : 'Not deleted: '), `${why}.`));
    }
  }

  /** @param {KeyValue | null} item */
  #edit(item) {
    this.#editor = keyEditor(this.#key, item, () => {
      forgetEdits();
      this.#editor = null;
      void this.#reload().then(() => this.#title.focus());
    });
    fill(this.#content, this.#editor.node);
    this.#versions.node.hidden = true;
    this.#editor.focus();
  }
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
