/** The versions of one key, loaded page by page. */

import { el, fill, reveal, rows } from './dom.js';
import { number } from './format.js';
import { versionRow } from './version-row.js';

const PAGE_SIZE = 20;
/**
 * How many times to reload the versions while the newest version has no timestamp. The timestamp is normally recorded shortly
 * after the write, but some old versions never get a timestamp, so the reloads must be limited.
 */
const RELOADS_FOR_TIME = 5;

/** @typedef {import('./live.js').Reader} Reader */

export class KeyVersions {
  node = el('div', { class: 'versions' });

  #heading = el('h3', { tabindex: -1 }, 'Versions');
  #outcome = el('div');
  #list = el('ol');
  #footer = el('div');
  #live;
  #key;
  #mayWrite;
  /** @type {VersionPage | null} all loaded pages, merged into one */
  #loaded = null;
  /** @type {number | null} the key's revision when the versions were loaded, or null if they must be reloaded */
  #loadedAt = null;
  /** @type {boolean | null} whether history is on, or null if this is not known yet */
  #isEnabled = null;
  /** @type {number | undefined} the history's oldest revision when the versions were loaded */
  #oldest;
  /** @type {number | undefined} the revision of the restore whose success is shown */
  #restoredAt;
  #reloadsLeft = 0;
  #pending = Promise.resolve();

  /**
   * @param {import('./live.js').Live} live
   * @param {string} key
   * @param {boolean} mayWrite
   */
  constructor(live, key, mayWrite) {
    this.#live = live;
    this.#key = key;
    this.#mayWrite = mayWrite;
  }

  /**
   * @param {Reader} reader
   * @param {number} modRevision the key's current revision, or 0 if it does not exist
   */
  refresh(reader, modRevision) {
    return this.#enqueue(() => this.#loadNewest(reader, modRevision));
  }

  /**
   * Runs one load at a time, so that responses cannot be applied out of order.
   *
   * @param {() => Promise<void>} load
   */
  #enqueue(load) {
    const done = this.#pending.then(load);
    this.#pending = done.catch(() => {
      this.#loaded = this.#loadedAt = null;
    });
    return done;
  }

  /**
   * @param {Reader} reader
   * @param {number} modRevision
   */
  async #loadNewest(reader, modRevision) {
    const { enabled, oldest } = /** @type {{ enabled: boolean, oldest?: number }} */ (await reader.get('v1/history'));
    if (enabled !== this.#isEnabled) {
      this.#isEnabled = enabled;
      this.#loaded = this.#loadedAt = null;
      this.#list = el('ol');
      fill(this.node, this.#heading, ...(enabled ? [this.#outcome, this.#list, this.#footer] : [hint()]));
    }
    const isChanged = modRevision !== this.#loadedAt;
    const lacksTime = this.#reloadsLeft > 0 && this.#loaded?.items[0]?.time === undefined;
    if (enabled && (isChanged || lacksTime || oldest !== this.#oldest)) {
      this.#reloadsLeft = isChanged ? RELOADS_FOR_TIME : this.#reloadsLeft - 1;
      const first = await this.#fetchPage(reader, null);
      // New versions must not push an open row, which may hold a confirmation, off the list.
      const keepsOlder = (this.#loaded?.items.length ?? 0) > PAGE_SIZE || this.#list.querySelector('[open]') !== null;
      this.#show(keepsOlder ? withOlder(first, this.#loaded) : first);
      this.#oldest = oldest;
      this.#loadedAt = reader.isStale ? null : modRevision;
    }
  }

  /** @param {Reader} reader */
  async #loadOlder(reader) {
    const loaded = this.#loaded;
    if (loaded?.cursor) {
      const page = await this.#fetchPage(reader, loaded.cursor);
      this.#show({ ...page, items: [...loaded.items, ...page.items] });
    }
  }

  /**
   * @param {Reader} reader
   * @param {string | null} cursor
   * @returns {Promise<VersionPage>}
   */
  #fetchPage(reader, cursor) {
    return reader.get('v1/versions', { key: this.#key, limit: PAGE_SIZE, cursor });
  }

  /** @param {VersionPage} page */
  #show(page) {
    this.#loaded = page;
    const newest = page.items[0];
    if (newest && newest.revision > (this.#restoredAt ?? Infinity)) {
      this.#restoredAt = undefined;
      fill(this.#outcome);
    }
    const current = newest?.type === 'put' ? newest : null;
    const contexts = page.items.map((version, i) => ({ version, older: page.items[i + 1], current }));
    rows(this.#list, contexts, ({ version }) => String(version.revision), (context) => versionRow(context, this.#mayWrite, () => fill(this.#outcome), (message, revision) => this.#finished(message, revision)));
    const more = el('button', { type: 'button', class: 'quiet', onclick: () => this.#live.run((reader) => this.#enqueue(() => this.#loadOlder(reader))) }, 'Show older versions');
    fill(this.#footer, page.more ? more : startNote(page));
  }

  /**
   * @param {Node} message
   * @param {number | undefined} revision
   */
  #finished(message, revision) {
    this.#restoredAt = revision;
    fill(this.#outcome, message);
    this.#heading.focus();
    reveal(this.#outcome);
    this.#loadedAt = null;
    this.#live.poll();
  }
}

/**
 * Returns the reloaded first page, followed by the older versions that are already loaded and not compacted. Returns only the
 * first page if there could be a gap between the two.
 *
 * @param {VersionPage} first
 * @param {VersionPage | null} loaded
 * @returns {VersionPage}
 */
function withOlder(first, loaded) {
  const last = first.items.at(-1)?.revision ?? 0;
  if (!loaded || !first.more || !loaded.items.some(({ revision }) => revision === last)) {
    return first;
  }
  const items = [...first.items, ...loaded.items.filter(({ revision }) => revision < last)];
  // The history ends with the version that was current at its oldest revision.
  const end = items.findIndex(({ revision }) => revision <= first.oldest);
  return { ...loaded, oldest: first.oldest, ...(end < 0 ? { items } : { items: items.slice(0, end + 1), more: false }) };
}

/** @param {VersionPage} page the last page */
function startNote(page) {
  const last = page.items.at(-1);
  const isComplete = last?.type === 'put' && last.version === 1;
  return !isComplete && el('p', { class: 'note' }, `The history starts at revision ${number(page.oldest)}. ${last ? 'Older versions are not available.' : 'This key has not existed since then.'}`);
}

function hint() {
  return el('p', { class: 'note' }, 'History is off, so earlier versions are not kept. To keep them, run ', el('code', {}, 'balsa history on'), '.');
}
