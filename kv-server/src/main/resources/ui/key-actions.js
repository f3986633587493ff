/** The buttons that edit and delete a key. They outlast changes of the key, so that those cancel no click or confirmation. */

import { ConfirmButton } from './confirm-button.js';
import { el, fill, text } from './dom.js';
import { whyNotEdited } from './value.js';
import { revisionOf } from './writing.js';

/** @typedef {import('./writing.js').Seen} Seen */

export class KeyActions {
  /** @type {Seen} */
  #item;
  /** @type {{ seen: KeyValue | undefined, button: ConfirmButton } | null} the open confirmation */
  #question = null;
  #isDeleting = false;
  #bar = el('div', { class: 'actions' });
  #editButton = el('button', { type: 'button', class: 'main', 'data-key': 'e' });
  #deleteButton = el('button', { type: 'button', onclick: () => this.#ask() }, 'Delete');
  #reason = el('span', { class: 'note' });
  #warning = el('p', { class: 'notice', role: 'alert', hidden: true }, el('strong', {}, 'This key changed after you selected Delete. '), 'Confirming deletes it, even if it changes again.');
  #remove;

  node = el('div', {}, this.#bar, this.#warning);

  /**
   * @param {(item: Seen) => void} edit
   * @param {(seen: KeyValue | undefined) => Promise<void>} remove
   */
  constructor(edit, remove) {
    this.#editButton.addEventListener('click', () => edit(this.#item));
    this.#remove = remove;
    this.#offer();
  }

  /** @param {Seen} item undefined if the user may not read the key */
  update(item) {
    this.#item = item;
    const reason = item && whyNotEdited(item);
    text(this.#editButton, item ? 'Edit' : item === null ? 'Create key' : 'Set value');
    text(this.#reason, reason ?? '');
    this.#editButton.hidden = Boolean(reason);
    this.#deleteButton.hidden = item === null;
    const question = this.#question;
    if (!question || this.#isDeleting) {
      return;
    }
    if (item === null) {
      this.#offer();
    } else if (question.seen && revisionOf(item) !== question.seen.modRevision) {
      // A key that changes often could never be deleted on the condition of a revision.
      question.seen = undefined;
      question.button.ask();
      this.#warning.hidden = false;
    }
  }

  #offer() {
    this.#question = null;
    this.#warning.hidden = true;
    fill(this.#bar, this.#editButton, this.#deleteButton, this.#reason);
  }

  #ask() {
    const cancel = el('button', { type: 'button', onclick: () => {
      this.#offer();
      this.#deleteButton.focus();
    } }, 'Cancel');
    const button = new ConfirmButton('danger', 'Confirm delete', async () => {
      this.#isDeleting = cancel.disabled = true;
      await this.#remove(this.#question?.seen);
      this.#isDeleting = false;
      this.#offer();
    });
    this.#question = { seen: this.#item ?? undefined, button };
    fill(this.#bar, button.node, cancel);
    button.ask();
    button.node.focus();
  }
}
