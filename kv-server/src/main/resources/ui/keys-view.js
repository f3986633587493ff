/** The Keys view: browsing, reading and editing keys, with a live feed of changes. */

import { el, fill } from './dom.js';
import { feed } from './feed.js';
import { keyName } from './format.js';
import { KeyDetail } from './key-detail.js';
import { keyList } from './key-list.js';
import { here, linkTo } from './place.js';
import { grantsWith, may, mayAllUnder } from './rights.js';

/** The minimum interval between refreshes that are triggered by changes. */
const SOON_MILLIS = 300;

/**
 * @param {import('./live.js').Live} live
 * @param {Access} access
 */
export function keysView(live, access) {
  const prefix = prefixNow();
  const isVisible = mayAllUnder(access, 'read', prefix);
  const list = isVisible ? keyList(live, prefix) : null;
  const pane = openKey(live, access, prefix);
  const panes = el('div', { class: 'panes' }, list?.node ?? granted(access, prefix), pane.node);

  let timer = 0;
  const watch = isVisible && feed(prefix, () => {
    timer ||= setTimeout(() => {
      timer = 0;
      live.poll();
    }, SOON_MILLIS);
  });
  fill(live.root, el('h1', { class: 'unseen' }, 'Keys'), searchForm(prefix), crumbs(prefix), panes, watch && watch.node);
  pane.follow();
  // Polling keeps the view current even if the watch is disconnected or the user lacks permission to watch.
  live.start(async (reader) => {
    await Promise.all([list?.load(reader), pane.refresh(reader)]);
    // A permission that is revoked and granted again does not always rebuild the view.
    if (watch && mayAllUnder(access, 'watch', prefix)) {
      watch.resume();
    }
  });
  return {
    stop: () => {
      clearTimeout(timer);
      if (watch) {
        watch.stop();
      }
    },
    close: pane.close,
    /**
     * Handles a URL change. If the view and the prefix are unchanged, shows the key that the URL selects, and returns true.
     * Otherwise, returns false, and the caller must build a new view.
     */
    follow: () => {
      const isSameList = here().view === 'keys' && prefixNow() === prefix;
      if (isSameList) {
        pane.follow();
        live.poll(); // Refreshes the list, which highlights the open key.
      }
      return isSameList;
    },
  };
}

function prefixNow() {
  return here().parameters.get('prefix') ?? '';
}

/**
 * Creates the pane next to the list, which shows the key that the URL selects.
 *
 * @param {import('./live.js').Live} live
 * @param {Access} access
 * @param {string} prefix
 */
function openKey(live, access, prefix) {
  const node = el('div', { class: 'pane', hidden: true });
  /** @type {string | null} */
  let key = null;
  /** @type {KeyDetail | null} */
  let detail = null;
  const close = () => {
    if (key !== null) {
      location.hash = linkTo('keys', { prefix: prefix || null });
    }
  };
  return {
    node,
    close,
    refresh: (/** @type {import('./live.js').Reader} */ reader) => detail?.refresh(reader),
    follow() {
      const left = key;
      key = here().parameters.get('key') ?? null;
      detail = key ? new KeyDetail(live, key, access, close) : null;
      fill(node, detail && detail.node);
      node.hidden = !detail;
      if (!detail && left !== null) {
        /** @type {HTMLElement | null} */ (document.querySelector(`[data-name="${CSS.escape(left)}"]`))?.focus();
      }
    },
  };
}

/** @param {string} prefix */
function searchForm(prefix) {
  const input = el('input', { id: 'prefix', name: 'prefix', type: 'text', value: prefix, autocomplete: 'off', autocapitalize: 'none', spellcheck: 'false', 'data-key': '/' });
  const go = (/** @type {boolean} */ open) => {
    location.hash = linkTo('keys', open ? { prefix: prefix || null, key: input.value } : { prefix: input.value || null });
  };
  return el(
    'form', { class: 'search', onsubmit: (/** @type {Event} */ event) => {
      event.preventDefault();
      go(false);
    } },
    el('label', { for: 'prefix' }, 'Key prefix'),
    input,
    el('button', { class: 'main' }, 'Filter'),
    el('button', { type: 'button', 'data-key': 'n', title: 'Open the key with this exact name, or create it', onclick: () => (input.value ? go(true) : input.focus()) }, 'Open or create'),
  );
}

/** @param {string} prefix */
function crumbs(prefix) {
  const parts = prefix.split('/').slice(0, -1);
  const links = parts.map((part, i) => el('li', {}, el('a', { href: linkTo('keys', { prefix: `${parts.slice(0, i + 1).join('/')}/` }) }, keyName(part) || '/')));
  return el('nav', { 'aria-label': 'Folders' }, el('ol', { class: 'crumbs' }, el('li', {}, el('a', { href: linkTo('keys') }, 'All keys')), ...links));
}

/**
 * Shows links to the prefixes and single keys that the user may read or write. Replaces the key list if the user lacks permission
 * to read all keys under the requested prefix.
 *
 * @param {Access} access
 * @param {string} prefix
 */
function granted(access, prefix) {
  const readable = grantsWith(access, ['read']);
  const writable = grantsWith(access, ['write']);
  const isBelow = (/** @type {string} */ name) => name.startsWith(prefix);
  const isShown = [readable, writable].some(({ prefixes, keys }) => [...prefixes, ...keys].some(isBelow)) ? isBelow : () => true;
  const name = (/** @type {string} */ one) => el('span', { class: 'name' }, keyName(one) || 'All keys');
  const folder = (/** @type {string} */ one) => el('li', { class: 'folder' }, el('a', { href: linkTo('keys', { prefix: one }) }, name(one)));
  const single = (/** @type {string} */ key) => el('li', { class: 'key' }, el('a', { href: linkTo('keys', { prefix: prefix || null, key }), 'data-name': key }, name(key)));
  const group = (/** @type {string} */ title, /** @type {string[]} */ names, /** @type {typeof folder} */ item) =>
    names.some(isShown) && el('div', {}, el('p', { class: 'note' }, title), el('ul', { class: 'keys' }, ...names.filter(isShown).map(item)));
  return el(
    'div', { class: 'granted' },
    readable.prefixes.length + readable.keys.length === 0 && el('p', { class: 'note' }, 'You do not have permission to read any keys.'),
    group('You can read keys with these prefixes:', readable.prefixes, folder),
    group('You can read these keys:', readable.keys, single),
    group('To write a key with one of these prefixes, enter its name and select “Open or create”:', writable.prefixes.filter((one) => !mayAllUnder(access, 'read', one)), folder),
    group('You can write these keys:', writable.keys.filter((key) => !may(access, 'read', key)), single),
  );
}
