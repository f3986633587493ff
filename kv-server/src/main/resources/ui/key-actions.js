/** The buttons that edit and delete a key. They outlast changes of the key, so that those cancel no click or confirmation. */

import { ConfirmButton } from './confirm-button.js';
import { el, fill, text } from './dom.js';
import { whyNotEdited } from './value.js';

/** @typedef {import('./writing.js').Seen} Seen */

export class KeyActions {
  /** @type {Seen} */
  #item;
  #isAsking = false;
  #isDeleting = false;
  #editButton = el('button', { type: 'button', class: 'main', 'data-key': 'e' });
  #deleteButton = el('button', { type: 'button', onclick: () => this.#ask() }, 'Delete');
  #reason = el('span', { class: 'note' });
  #remove;

  node = el('div', { class: 'actions' });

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
    text(this.#editButton, reason ? 'Replace' : item ? 'Edit' : item === null ? 'Create key' : 'Set value');
    text(this.#reason, reason ?? '');
    this.#deleteButton.hidden = item === null;
    if (item === null && this.#isAsking && !this.#isDeleting) {
      this.#offer();
    }
  }

  #offer() {
    this.#isAsking = false;
    fill(this.node, this.#editButton, this.#deleteButton, this.#reason);
  }

  #ask() {
    const seen = this.#item ?? undefined; // The user has decided about this version, not about one that appears later.
    const cancel = el('button', { type: 'button', onclick: () => {
      this.#offer();
      this.#deleteButton.focus();
    } }, 'Cancel');
    const button = new ConfirmButton('danger', 'Confirm delete', async () => {
      this.#isDeleting = cancel.disabled = true;
      await this.#remove(seen);
      this.#isDeleting = false;
      this.#offer();
    });
    this.#isAsking = true;
    fill(this.node, button.node, cancel, button.progress);
    button.ask();
    button.node.focus();
  }
}
