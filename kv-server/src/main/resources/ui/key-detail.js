/** The detail pane of one key: its value, metadata and actions. */

import { Refused } from './api.js';
import { el, fill, reveal } from './dom.js';
import { bytes, keyName, number } from './format.js';
import { KeyActions } from './key-actions.js';
import { KeyEditor } from './key-editor.js';
import { KeyVersions } from './key-versions.js';
import { may } from './rights.js';
import { showValue, sizeOf } from './value.js';
import { describe, read, remove, revisionOf } from './writing.js';

/** @typedef {import('./live.js').Reader} Reader */

export class KeyDetail {
  /** @type {import('./writing.js').Seen} undefined until the key has been read */
  #item;
  /** @type {KeyEditor | null} */
  #editor = null;
  #outcome = el('div');
  #content = el('div');
  #actions = new KeyActions((item) => this.#edit(item), (seen) => this.#remove(seen));
  #title;
  #versions;
  #live;
  #key;
  #mayRead;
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
    this.#mayRead = may(access, 'read', key);
    this.#mayWrite = may(access, 'write', key);
    this.#title = el('h2', { tabindex: -1 }, keyName(key));
    this.#versions = new KeyVersions(live, key, this.#mayWrite);
    this.#actions.node.hidden = true;
    const closeButton = el('button', { type: 'button', class: 'quiet close', onclick: close }, 'Close ', el('kbd', {}, 'Esc'));
    this.node = el('section', { class: 'detail-pane', 'aria-label': 'Key' }, closeButton, this.#title, this.#outcome, this.#content, this.#actions.node, this.#versions.node);
    void this.#reload().then(() => this.#title.focus());
  }

  /** @param {Reader} reader */
  async refresh(reader) {
    const revision = this.#mayRead ? await this.#load(reader) : null;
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
      } else if (revisionOf(now) !== revisionOf(this.#item)) {
        this.#show(now);
      }
      return now?.modRevision ?? 0;
    } catch (failure) {
      // A forbidden or invalid key concerns only this pane. It then shows no data, so the rest of the view is still current.
      const isRejected = !this.#editor && failure instanceof Refused && failure.isFinal;
      if (isRejected || (!this.#editor && this.#item === undefined)) {
        this.#showProblem(/** @type {Error} */ (failure).message);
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
    if (this.#mayRead) {
      await this.#live.run((reader) => this.#load(reader));
    } else if (this.#mayWrite) {
      fill(this.#content, el('p', { class: 'note' }, 'You have write-only access to this key. Setting a value replaces any current value, and removes its expiry.'));
      this.#actions.update(undefined);
      this.#actions.node.hidden = false;
    } else {
      this.#showProblem('you do not have permission to read it');
    }
    this.#live.poll();
  }

  /** @param {string} why */
  #showProblem(why) {
    this.#item = undefined;
    fill(this.#content, el('p', { role: 'alert' }, `Could not load the key: ${why}.`));
    this.#actions.node.hidden = this.#versions.node.hidden = true;
  }

  /** @param {KeyValue | null} item */
  #show(item) {
    this.#item = item;
    this.#versions.node.hidden = false;
    this.#actions.node.hidden = !this.#mayWrite;
    this.#actions.update(item);
    if (!item) {
      fill(this.#content, el('p', {}, 'This key does not exist.'));
      return;
    }
    const value = el('div');
    showValue(value, item);
    fill(this.#content, value, facts(item), !this.#mayWrite && el('p', { class: 'note' }, 'You have read-only access to this key.'));
  }

  /** @param {KeyValue | undefined} seen */
  async #remove(seen) {
    fill(this.#outcome);
    const result = await remove(this.#key, seen);
    if (result.is === 'done') {
      this.#acknowledge('Deleted.');
    } else {
      fill(this.#outcome, el('p', { class: 'notice', role: 'alert' }, ...describe(result, 'key', 'deleted')));
      reveal(this.#outcome);
    }
    await this.#reload();
  }

  /**
   * Reports a successful write to a user who cannot see its effect.
   *
   * @param {string} message
   */
  #acknowledge(message) {
    fill(this.#outcome, !this.#mayRead && el('p', { role: 'status' }, message));
  }

  /** @param {import('./writing.js').Seen} item */
  #edit(item) {
    this.#editor = new KeyEditor(this.#key, item, (isSaved) => {
      this.#editor = null;
      if (isSaved) {
        this.#acknowledge('Saved.');
      }
      void this.#reload().then(() => this.#title.focus());
    });
    fill(this.#outcome);
    fill(this.#content, this.#editor.node);
    this.#actions.node.hidden = this.#versions.node.hidden = true;
    this.#editor.focus();
  }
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
