/** The versions of one key, loaded page by page. */

import { Refused, Silent, get } from './api.js';
import { el, fill, rows } from './dom.js';
import { number } from './format.js';
import { versionRow } from './version-row.js';

const PAGE_SIZE = 20;
/**
 * How many times to reload the versions while the newest version has no timestamp. The timestamp is normally recorded shortly
 * after the write, but some old versions never get a timestamp, so the reloads must be limited.
 */
const RELOADS_FOR_TIME = 5;

export class KeyVersions {
  node = el('div', { class: 'versions' });

  #heading = el('h3', { tabindex: -1 }, 'Versions');
  #outcome = el('div');
  #list = el('ol');
  #footer = el('div');
  #key;
  #mayWrite;
  #reloadKey;
  /** @type {VersionPage | null} all loaded pages, merged into one */
  #loaded = null;
  /** @type {number | null} the key's revision when the versions were loaded, or null if they must be reloaded */
  #loadedAt = null;
  /** @type {boolean | null} whether history is on, or null if this is not known yet */
  #isEnabled = null;
  #keyRevision = 0;
  #reloadsLeft = 0;
  #pending = Promise.resolve();
  #waiting = 0;

  /**
   * @param {string} key
   * @param {boolean} mayWrite
   * @param {() => Promise<void>} reloadKey called after an attempt to restore a version
   */
  constructor(key, mayWrite, reloadKey) {
    this.#key = key;
    this.#mayWrite = mayWrite;
    this.#reloadKey = reloadKey;
  }

  /** @param {number} modRevision the key's current revision, or 0 if it does not exist */
  refresh(modRevision) {
    this.#keyRevision = modRevision;
    if (this.#waiting < 2) {
      this.#enqueue(() => this.#loadNewest());
    }
  }

  /**
   * Runs one load at a time, so that responses cannot be applied out of order.
   *
   * @param {() => Promise<void>} load
   */
  #enqueue(load) {
    this.#waiting++;
    this.#pending = this.#pending.then(load).catch((failure) => {
      if (!(failure instanceof Refused || failure instanceof Silent)) {
        throw failure;
      }
      this.#loaded = this.#loadedAt = null;
      fill(this.#footer, el('p', { class: 'note' }, `Could not load the versions: ${failure.message}.`));
    }).finally(() => this.#waiting--);
  }

  async #loadNewest() {
    const modRevision = this.#keyRevision;
    const { enabled } = /** @type {{ enabled: boolean }} */ (await get('v1/history'));
    if (enabled !== this.#isEnabled) {
      this.#isEnabled = enabled;
      this.#loaded = this.#loadedAt = null;
      fill(this.node, this.#heading, ...(enabled ? [this.#outcome, this.#list, this.#footer] : [hint()]));
    }
    const isChanged = modRevision !== this.#loadedAt;
    const lacksTime = this.#reloadsLeft > 0 && this.#loaded?.items[0]?.time === undefined;
    if (enabled && (isChanged || lacksTime)) {
      this.#reloadsLeft = isChanged ? RELOADS_FOR_TIME : this.#reloadsLeft - 1;
      this.#show(withOlder(await this.#fetchPage(null), this.#loaded));
      this.#loadedAt = modRevision;
    }
  }

  async #loadOlder() {
    const loaded = this.#loaded;
    if (loaded?.cursor) {
      const page = await this.#fetchPage(loaded.cursor);
      this.#show({ ...page, items: [...loaded.items, ...page.items] });
    }
  }

  /**
   * @param {string | null} cursor
   * @returns {Promise<VersionPage>}
   */
  #fetchPage(cursor) {
    return get('v1/versions', { key: this.#key, limit: PAGE_SIZE, cursor });
  }

  /** @param {VersionPage} page */
  #show(page) {
    this.#loaded = page;
    const newest = page.items[0];
    const current = newest?.type === 'put' ? newest : null;
    const contexts = page.items.map((version, i) => ({ version, older: page.items[i + 1], current }));
    rows(this.#list, contexts, ({ version }) => String(version.revision), (context) => versionRow(context, this.#mayWrite, (message) => this.#finished(message)));
    const more = el('button', { type: 'button', class: 'quiet', onclick: () => this.#enqueue(() => this.#loadOlder()) }, 'Show older versions');
    fill(this.#footer, page.more ? more : startNote(page));
  }

  /** @param {Node} message */
  #finished(message) {
    fill(this.#outcome, message);
    this.#heading.focus();
    this.#loadedAt = null;
    void this.#reloadKey();
  }
}

/**
 * Returns the reloaded first page, followed by the older versions that the user has already loaded. Returns only the first page
 * if there could be a gap between the two.
 *
 * @param {VersionPage} first
 * @param {VersionPage | null} loaded
 * @returns {VersionPage}
 */
function withOlder(first, loaded) {
  const last = first.items.at(-1)?.revision ?? 0;
  const isContinued = loaded && loaded.items.length > PAGE_SIZE && first.more && loaded.items.some(({ revision }) => revision === last);
  return isContinued ? { ...loaded, items: [...first.items, ...loaded.items.filter(({ revision }) => revision < last)] } : first;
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
