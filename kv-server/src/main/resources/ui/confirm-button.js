/** The button for every action that needs a confirmation. No double click, held key or burst of key presses can confirm. */

import { el, reveal, text } from './dom.js';

/** How long the button must be left alone after it asks a question. This is the usual limit for a double click. */
const QUIET_MILLIS = 500;
/** How long a write may take without a message. */
const SLOW_MILLIS = 500;

export class ConfirmButton {
  #timer = 0;
  #isBusy = false;

  /** Reports a slow action. Place it next to the button. */
  progress = el('span', { class: 'note progress', role: 'status' });

  /**
   * @param {string} style the CSS class
   * @param {string} label
   * @param {() => Promise<void>} action the button ignores all input until this has finished
   */
  constructor(style, label, action) {
    this.node = el('button', {
      type: 'button',
      class: style,
      onkeydown: (/** @type {KeyboardEvent} */ event) => event.repeat && event.key === 'Enter' && event.preventDefault(),
      onclick: (/** @type {MouseEvent} */ event) => {
        if (this.#timer || event.detail > 1) {
          this.ask();
        } else if (!this.#isBusy) {
          void this.#run(action);
        }
      },
    }, label);
  }

  /**
   * Marks the start of a new question. The button ignores input until there has been none for a moment.
   *
   * @param {string} [label]
   */
  ask(label = this.node.textContent) {
    text(this.node, label);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#timer = 0;
      this.#mark();
    }, QUIET_MILLIS);
    this.#mark();
  }

  /**
   * Ends a question that no longer applies. The button accepts input at once.
   *
   * @param {string} label
   */
  withdraw(label) {
    text(this.node, label);
    clearTimeout(this.#timer);
    this.#timer = 0;
    this.#mark();
  }

  /** @param {() => Promise<void>} action */
  async #run(action) {
    this.#isBusy = true;
    this.#mark();
    const slow = setTimeout(() => {
      text(this.progress, 'Waiting for the cluster to confirm…');
      reveal(this.progress);
    }, SLOW_MILLIS);
    try {
      await action();
    } finally {
      clearTimeout(slow);
      text(this.progress, '');
      this.#isBusy = false;
      this.#mark();
    }
  }

  /** Uses `aria-disabled`, because `disabled` would remove the focus. */
  #mark() {
    this.node.setAttribute('aria-disabled', String(this.#isBusy || this.#timer !== 0));
  }
}
