/** Lists the keys under a prefix: folders first, then keys with a preview of their values. */

import { el, fill, rows, text } from './dom.js';
import { keyName } from './format.js';
import { here, linkTo } from './place.js';
import { preview } from './value.js';

const PAGE = 100;
const FLASH_MILLIS = 1_500;

/** @typedef {{ key: string, item: KeyValue | null }} Entry a key, or a folder if `item` is null */
/** @typedef {{ pages: number, top: number }} Position the page count and scroll offset that the Back button restores */

/**
 * @param {import('./live.js').Live} live
 * @param {string} prefix
 */
export function keyList(live, prefix) {
  /** @type {Position | null} */
  let returnTo = history.state;
  const items = el('ul', { class: 'keys', onclick: () => history.replaceState({ pages, top: scrollY }, '') });
  const note = el('p', { class: 'note' });
  const more = el('button', { type: 'button', class: 'quiet', hidden: true, onclick: () => {
    pages++;
    void live.run(load);
  } }, 'Show more');
  let pages = returnTo?.pages ?? 1;

  /** @param {import('./live.js').Reader} reader */
  async function read(reader) {
    /** @type {KeyPage} */
    const all = { items: [], folders: [], more: true, revision: 0 };
    for (let page = 0; page < pages && all.more; page++) {
      /** @type {KeyPage} */
      const next = await reader.get('v1/kv', { prefix, delimiter: '/', limit: PAGE, cursor: all.cursor });
      all.items.push(...next.items);
      all.folders.push(...next.folders);
      Object.assign(all, { more: next.more, cursor: next.cursor, revision: next.revision });
    }
    return all;
  }

  /** @param {import('./live.js').Reader} reader */
  async function load(reader) {
    const page = await read(reader);
    const folders = page.folders.map((key) => ({ key, item: null }));
    rows(items, [...folders, ...page.items.map((item) => ({ key: item.key, item }))], (entry) => `${entry.item ? 'k' : 'f'}${entry.key}`, (entry) => row(entry, prefix));
    more.hidden = !page.more;
    const isEmpty = page.folders.length + page.items.length === 0;
    fill(note, isEmpty && (prefix ? `No keys start with “${keyName(prefix)}”.` : 'There are no keys yet. Create one here or with “balsa put”.'));
    if (returnTo && items.isConnected) {
      scrollTo({ top: returnTo.top });
      returnTo = null;
    }
  }

  return { node: el('div', {}, note, items, more), load };
}

/**
 * @param {Entry} entry
 * @param {string} prefix
 * @returns {import('./dom.js').Row<Entry>}
 */
function row({ key, item }, prefix) {
  const value = el('span', { class: 'preview' });
  const rest = key.slice(prefix.lastIndexOf('/') + 1) || key; // A key may be named like its folder.
  const link = el('a', { href: item ? linkTo('keys', { prefix, key }) : linkTo('keys', { prefix: key }), 'data-name': key }, el('span', { class: 'name' }, keyName(rest)), value);
  const node = el('li', { class: item ? 'key' : 'folder' }, link);
  let revision = item?.modRevision;
  return {
    node,
    update(now) {
      text(value, now.item ? preview(now.item) : '');
      if (now.item && here().parameters.get('key') === key) {
        link.setAttribute('aria-current', 'true');
      } else {
        link.removeAttribute('aria-current');
      }
      if (now.item && now.item.modRevision !== revision) {
        revision = now.item.modRevision;
        node.classList.add('changed');
        setTimeout(() => node.classList.remove('changed'), FLASH_MILLIS);
      }
    },
  };
}
