/**
 * Keeps a view up to date, and marks it as outdated whenever that fails. Views load their data in tasks of {@link Live}, and leave
 * failures, slow responses and stale reads to it.
 */

import { Refused, Silent, getData } from './api.js';
import { el, fill, text } from './dom.js';

/** The pause between two polls. */
const EVERY_MILLIS = 2_000;
/** How long a poll may take without a warning. With the pause, the warning appears within 5 s after the server stops responding. */
const OVERDUE_MILLIS = 2_500;

/** Reads replicated data for one task. If no leader confirms a read, it continues with stale reads of the server's local state. */
export class Reader {
  isStale = false;
  #onStale;

  /** @param {() => void} onStale called before the caller receives the result of a stale read */
  constructor(onStale) {
    this.#onStale = onStale;
  }

  /**
   * @template T
   * @param {string} path
   * @param {import('./api.js').Parameters} [parameters]
   * @returns {Promise<T>}
   */
  async get(path, parameters = {}) {
    if (!this.isStale) {
      try {
        return await getData(path, parameters);
      } catch (failure) {
        if (!(failure instanceof Refused && failure.status >= 503)) {
          throw failure;
        }
        this.isStale = true;
      }
    }
    try {
      return await getData(path, { ...parameters, consistency: 'stale' });
    } finally {
      this.#onStale(); // A "not found" response is stale too.
    }
  }
}

/** @typedef {(reader: Reader) => Promise<unknown>} Task loads data and shows it */

export class Live {
  /** The element that the view fills. It has the class `outdated` while its data may be outdated. */
  root = el('div', { class: 'view' });
  warning = el('p', { class: 'notice warning', role: 'alert', hidden: true });

  /** @type {Task} */
  #task = () => Promise.resolve();
  /** @type {(failure: Error | null) => void} */
  #onOutdated = () => {};
  /** Counts the reasons for a warning. Only a poll during which the count is unchanged confirms the view. */
  #problems = 0;
  #timer = 0;
  #isPolling = false;
  #again = false;
  #stopped = new AbortController();
  #isValid;
  #wasValid = true;

  /**
   * @param {() => Promise<boolean>} isValid called with each poll; returns whether the view was built for the current permissions
   *   and cluster. While it was not, the view is not polled.
   */
  constructor(isValid) {
    this.#isValid = isValid;
  }

  /**
   * Runs a task immediately and then periodically, while the page is visible. Polls never overlap.
   *
   * @param {Task} task must reload everything in the view that can change
   * @param {(failure: Error | null) => void} [onOutdated] called when a task fails or is overdue, and with null when the page is hidden
   */
  start(task, onOutdated = () => {}) {
    this.#task = task;
    this.#onOutdated = onOutdated;
    document.addEventListener('visibilitychange', () => this.poll(), { signal: this.#stopped.signal });
    this.poll();
  }

  stop() {
    this.#stopped.abort();
    this.#onOutdated = () => {};
    clearTimeout(this.#timer);
  }

  /** Polls now, or as soon as the poll in flight has finished. */
  poll() {
    clearTimeout(this.#timer);
    if (this.#stopped.signal.aborted) {
      return;
    }
    if (document.hidden) {
      // Shows no warning, because it would flash each time the user returns to the page.
      this.root.classList.add('outdated');
      this.#onOutdated(null);
    } else if (this.#isPolling) {
      this.#again = true;
    } else {
      void this.#pollOnce();
    }
  }

  /**
   * Runs a task once, for example after a click. If it fails or reads stale data, the warning stays until a later poll succeeds.
   *
   * @param {Task} task
   */
  async run(task) {
    try {
      await task(new Reader(() => this.#problem('This server cannot reach a leader.')));
    } catch (failure) {
      const error = /** @type {Error} */ (failure);
      this.#problem(`Could not update this view: ${error.message}.`);
      this.#onOutdated(error);
      if (!(failure instanceof Refused || failure instanceof Silent)) {
        reportError(failure);
      }
    }
  }

  async #pollOnce() {
    const problems = this.#problems;
    // An overdue poll continues, so that a slow server stays usable.
    const overdue = setTimeout(() => {
      if (this.warning.hidden) {
        this.#warn('Waiting for the server.');
      }
      this.#onOutdated(new Silent());
    }, OVERDUE_MILLIS);
    this.#isPolling = true;
    await Promise.all([this.run(() => this.#validate()), this.#wasValid && this.run(this.#task)]);
    this.#isPolling = false;
    clearTimeout(overdue);
    if (problems === this.#problems) {
      this.warning.hidden = true;
      this.root.classList.remove('outdated');
    }
    if (this.#again || document.hidden) {
      this.#again = false;
      this.poll();
    } else {
      this.#timer = setTimeout(() => this.poll(), EVERY_MILLIS);
    }
  }

  async #validate() {
    const isValid = await this.#isValid();
    if (!isValid || !this.#wasValid) {
      this.#problem('Your permissions or the cluster have changed. This view reloads when you close the editor.');
    }
    this.#wasValid = isValid;
  }

  /** @param {string} reason */
  #problem(reason) {
    this.#problems++;
    this.#warn(reason);
  }

  /** @param {string} reason */
  #warn(reason) {
    text(this.warning, `${reason} Any data shown may be outdated. Retrying automatically.`);
    this.warning.hidden = false;
    this.root.classList.add('outdated');
  }
}

/**
 * Sets a text that is true only while the view is up to date, such as "current holder", and the text that replaces it otherwise.
 *
 * @param {Element} element
 * @param {string} ifCurrent
 * @param {string} ifOutdated
 */
export function currentText(element, ifCurrent, ifOutdated) {
  if (element.textContent !== ifCurrent + ifOutdated) {
    fill(element, el('span', { class: 'if-current' }, ifCurrent), el('span', { class: 'if-outdated' }, ifOutdated));
  }
}
