/**
 * The editor for one key. After a conflicting write, it shows how the user's edit differs from the current value, and offers to
 * overwrite the current value.
 */

import { ConfirmButton } from './confirm-button.js';
import { conflict, leaseAfterEdit } from './conflict.js';
import { el, fill, reveal } from './dom.js';
import { Draft } from './draft.js';
import { jsonWarning } from './json-warning.js';
import { confirmDiscard, forgetEdits } from './unsaved.js';
import { describe, put, revisionOf } from './writing.js';

export class KeyEditor {
  #save = new ConfirmButton('main', 'Save', () => this.#submit());
  // The first click of a double click on Save may move this button under the pointer.
  #cancel = el('button', { type: 'button', onclick: (/** @type {MouseEvent} */ event) => event.detail <= 1 && this.#finish(false) }, 'Cancel');
  #change = el('p', { class: 'notice', role: 'alert', hidden: true });
  #outcome = el('p', { class: 'notice', role: 'alert', hidden: true });
  #comparison = el('div', { class: 'conflict' });
  #warning = jsonWarning(this.#save);
  /** The buttons, and everything that the user must see before pressing them. */
  #decision = el(
    'div', { class: 'decision' },
    this.#outcome,
    this.#comparison,
    this.#warning.node,
    el('div', { class: 'actions' }, this.#save.node, this.#cancel, el('span', { class: 'note' }, el('kbd', {}, 'Ctrl'), ' ', el('kbd', {}, 'Enter'), ' to save'), this.#save.progress),
  );
  /** @type {ReturnType<typeof conflict> | null} */
  #conflict = null;
  #isLocked = false;
  #key;
  #original;
  #seen;
  #draft;
  #done;

  /**
   * @param {string} key
   * @param {import('./writing.js').Seen} item
   * @param {(isSaved: boolean) => void} done called after saving or cancelling
   */
  constructor(key, item, done) {
    this.#key = key;
    this.#original = this.#seen = item;
    this.#done = done;
    this.#draft = new Draft(item, () => {
      this.#warning.dismiss();
      this.#conflict?.update(this.#draft.value());
    });
    this.#draft.node.addEventListener('keydown', (event) => this.#press(event));
    this.node = el('div', { class: 'editor' }, this.#change, this.#draft.node, this.#decision);
  }

  focus() {
    this.#draft.focus();
  }

  /**
   * Warns as soon as the key changes, so that the user knows before saving.
   *
   * @param {KeyValue | null} now
   */
  changed(now) {
    const isChanged = revisionOf(now) !== revisionOf(this.#seen);
    if (!this.#isLocked && isChanged === this.#change.hidden) {
      fill(this.#change, el('strong', {}, 'This key changed while you were editing it. '), 'When you save, you can review the change before overwriting it.');
      this.#change.hidden = !isChanged;
    }
  }

  /** @param {KeyboardEvent} event */
  #press(event) {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault(); // It would also press a button that has the focus.
      if (!event.repeat) {
        this.#save.node.click();
      }
    } else if (event.key === 'Escape') {
      event.stopPropagation();
      // Asks for confirmation, because Escape, unlike the Cancel button, is easily pressed by accident.
      if (!event.repeat && !this.#isLocked && confirmDiscard()) {
        this.#finish(false);
      }
    }
  }

  /** @param {boolean} isLocked whether to reject input, which would be lost when the editor closes */
  #lock(isLocked) {
    this.#isLocked = this.#cancel.disabled = isLocked;
    this.#draft.lock(isLocked);
  }

  /** @param {boolean} isSaved */
  #finish(isSaved) {
    this.#lock(true);
    forgetEdits(this.#draft.node);
    this.#done(isSaved);
  }

  async #submit() {
    if (this.#isLocked) {
      return;
    }
    const value = this.#draft.value();
    if (!value) {
      this.#draft.askForFile();
    } else if (this.#warning.allows(this.#seen ?? null, value)) {
      await this.#write(value);
    }
    reveal(this.#decision);
  }

  /** @param {Value} value */
  async #write(value) {
    this.#lock(true);
    this.#outcome.hidden = true; // It does not apply to this attempt.
    const result = await put(this.#key, this.#seen, value, leaseAfterEdit(this.#original, this.#seen));
    if (result.is === 'done') {
      this.#finish(true);
      return;
    }
    this.#lock(false);
    fill(this.#outcome, ...describe(result, 'value', 'saved'));
    this.#outcome.hidden = false;
    if (result.now !== undefined) {
      this.#seen = result.now;
      this.#change.hidden = true;
      this.#conflict = conflict(this.#original, result.now);
      this.#conflict.update(value);
      fill(this.#comparison, this.#conflict.node);
      this.#save.ask(result.now ? 'Overwrite with my value' : 'Recreate key');
    }
  }
}
