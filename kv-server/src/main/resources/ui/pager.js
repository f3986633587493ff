/** The buttons that move through the pages of a list. Only the page that is shown is polled. */

import { el } from './dom.js';

/** @template T the position of a page, such as a cursor */
export class Pager {
  /** @type {T[]} the positions of the pages after the first, up to the one that is shown */
  #visited = [];
  /** @type {T | undefined} */
  #next;
  #live;
  #back = el('button', { type: 'button', hidden: true, onclick: () => this.#turn(this.#visited.slice(0, -1)) }, 'Previous page');
  #forward = el('button', { type: 'button', hidden: true, onclick: () => this.#next !== undefined && this.#turn([...this.#visited, this.#next]) }, 'Next page');

  node = el('div', { class: 'actions' }, this.#back, this.#forward);

  /** @param {import('./live.js').Live} live */
  constructor(live) {
    this.#live = live;
  }

  /**
   * Reads the page that the user has selected, and reads again if the selection changes meanwhile.
   *
   * @template {{ next: T | undefined }} P
   * @param {(position: T | undefined) => Promise<P>} read gets undefined for the first page
   * @returns {Promise<P>}
   */
  async load(read) {
    const visited = this.#visited;
    const page = await read(visited.at(-1));
    if (visited !== this.#visited) {
      return this.load(read);
    }
    this.#next = page.next;
    this.#back.hidden = visited.length === 0;
    this.#forward.hidden = page.next === undefined;
    return page;
  }

  /** @param {T[]} visited */
  #turn(visited) {
    this.#visited = visited;
    this.#next = undefined;
    this.#live.poll();
  }
}
