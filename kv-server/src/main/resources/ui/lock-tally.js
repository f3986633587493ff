/** Counts the locks of all pages, in total and for each holder. */

import { el, rows, text } from './dom.js';
import { counted, line } from './format.js';
import { allPages } from './listing.js';

const HOLDERS_MAX = 50;

/** @typedef {{ locks: HeldLock[], more: boolean }} Tally `more` means that there are too many locks to count */

export class LockTally {
  /** @type {Tally} */
  #tally = { locks: [], more: false };
  #pollsToSkip = 0;

  node = el('ul', { class: 'tally', 'aria-label': 'Locks per holder' });

  /**
   * Reads all locks. The longer the list is, the more polls reuse it, so counting costs one request per poll on average.
   *
   * @param {import('./live.js').Reader} reader
   * @param {string[]} prefixes
   * @returns {Promise<Tally>}
   */
  async read(reader, prefixes) {
    if (this.#pollsToSkip-- <= 0) {
      const listings = await Promise.all(prefixes.map((prefix) => /** @type {Promise<LockPage[]>} */ (allPages(reader, 'v1/locks', { prefix }))));
      this.#tally = { locks: listings.flat().flatMap((page) => page.items), more: listings.some((pages) => pages.at(-1)?.more) };
      this.#pollsToSkip = listings.flat().length - prefixes.length;
    }
    return this.#tally;
  }

  /** @param {Tally} tally shown only if it says more than the list, because a holder has several locks */
  show({ locks, more }) {
    const holders = [...Map.groupBy(locks, (lock) => lock.value)]
      .map(([value, held]) => ({ key: `=${value}`, label: value ? line(value, 80) : 'No holder value', count: held.length }))
      .sort((one, other) => other.count - one.count || one.key.localeCompare(other.key));
    const rest = holders.splice(HOLDERS_MAX);
    if (rest.length > 0) {
      holders.push({ key: 'rest', label: counted(rest.length, 'other holder'), count: rest.reduce((sum, { count }) => sum + count, 0) });
    }
    this.node.hidden = (holders[0]?.count ?? 0) < 2;
    rows(this.node, this.node.hidden ? [] : holders, (holder) => holder.key, () => {
      const node = el('li');
      return { node, update: ({ label, count }) => text(node, `${label}: ${more ? 'at least ' : ''}${counted(count, 'lock')}`) };
    });
  }
}
