/** A button in a row of a list that asks before it writes, and then shows the outcome. */

import { ConfirmButton } from './confirm-button.js';
import { el, fill, reveal, text } from './dom.js';

/**
 * An action on the data that the user sees.
 *
 * @typedef {object} Offer
 * @property {string} label
 * @property {string} question
 * @property {string} confirmation the label of the button that confirms
 * @property {() => Promise<import('./dom.js').Child[]>} send sends the write, and returns the message to show
 */

export class ConfirmedWrite {
  /** @type {Offer | null} */
  #offer = null;
  #button = el('button', { type: 'button', onclick: () => this.#offer && this.#ask(this.#offer) });
  #actions = el('div', { class: 'actions' }, this.#button);
  #outcome = el('p', { class: 'note', role: 'status' });

  node = el('div', { class: 'confirmed-write' }, this.#actions, this.#outcome);

  /** @param {Offer | null} offer does not affect an open question, because the user has decided about the earlier data */
  update(offer) {
    this.#offer = offer;
    this.#button.hidden = offer === null;
    text(this.#button, offer?.label ?? '');
  }

  /** @param {Offer} offer */
  #ask({ question, confirmation, send }) {
    const cancel = el('button', { type: 'button', onclick: () => this.#end([]) }, 'Cancel');
    const button = new ConfirmButton('danger', confirmation, async () => {
      cancel.disabled = true;
      this.#end(await send());
      reveal(this.#outcome);
    });
    fill(this.#outcome, question);
    fill(this.#actions, button.node, cancel, button.progress);
    button.ask();
    button.node.focus();
    reveal(this.node);
  }

  /** @param {import('./dom.js').Child[]} message */
  #end(message) {
    fill(this.#actions, this.#button);
    fill(this.#outcome, ...message);
    this.#button.focus();
  }
}
