/** The entry point: shows the view that the URL selects, or the sign-in form if authentication is required. */

import { Refused, Silent, expectCluster, getSession } from './api.js';
import { clusterView } from './cluster-view.js';
import { el, fill } from './dom.js';
import { listenToKeys, showHelp } from './keyboard.js';
import { keysView } from './keys-view.js';
import { Live } from './live.js';
import { locksView } from './locks-view.js';
import { partitionsView } from './partitions-view.js';
import { here } from './place.js';
import { signIn } from './sign-in.js';
import { setTitle, showClusterName } from './title.js';
import { keepToken, token } from './token.js';
import { confirmDiscard, hasUnsavedEdits } from './unsaved.js';

/** @typedef {import('./api.js').Session} Session */
/** @typedef {{ stop?: () => void, close?: () => void, follow?: () => boolean }} View `follow` returns whether the view handled a URL change */

/** @type {Record<string, (live: Live, access: Access) => View | void>} */
const VIEWS = { cluster: clusterView, keys: keysView, locks: locksView, partitions: partitionsView };
const AGAIN_MILLIS = 2_000;

const main = /** @type {HTMLElement} */ (document.getElementById('main'));
const who = /** @type {HTMLElement} */ (document.getElementById('who'));

/** @type {View | null} */
let shown = null;
/** @type {Live | null} */
let live = null;
/** @type {Session | null} */
let shownSession = null;
/** The URL of what the page shows. The address bar is ahead of it while a new view waits for the server. */
let shownUrl = location.href;
let shows = 0;

async function show() {
  const turn = ++shows;
  const session = await sessionNow();
  // The former view stays usable until the server responds, so the user may have started an edit.
  if (turn === shows && mayLeave()) {
    render(session);
  }
}

/** Returns whether the view may be replaced. If the user keeps an edit instead, restores the view's URL. */
function mayLeave() {
  const isAllowed = confirmDiscard();
  if (!isAllowed && location.href !== shownUrl) {
    history.pushState(null, '', shownUrl); // Fires no hashchange event.
  }
  return isAllowed;
}

/** @param {Session | null} session */
function render(session) {
  const turn = ++shows;
  const { view } = here();
  const name = Object.hasOwn(VIEWS, view) ? view : 'cluster';
  live?.stop();
  shown?.stop?.();
  live = shown = shownSession = null;
  shownUrl = location.href;
  if (!session) {
    setTitle('No response');
    fill(main, el('h1', {}, 'This server is not responding'), el('p', {}, 'Retrying automatically.'));
    setTimeout(() => turn === shows && void show(), AGAIN_MILLIS);
    return;
  }
  const { access } = session;
  expectCluster(session.cluster);
  markView(name);
  void showClusterName();
  showWho(access);
  shownSession = session;
  live = new Live(() => follow(session));
  if (access.enabled && access.user === null) {
    signIn(main, () => void show());
    live.start(() => Promise.resolve()); // The form has no data, but authentication may be disabled again.
    return;
  }
  fill(main, live.warning, live.root);
  shown = VIEWS[name]?.(live, access) ?? null;
}

/**
 * Rebuilds the view if the permissions or the cluster have changed, unless that would discard edits.
 *
 * @param {Session} session the session for which the view was built
 * @returns {Promise<boolean>} whether the session is unchanged
 */
async function follow(session) {
  const now = await getSession();
  // A server that has just started may not know its cluster yet.
  const isSame = JSON.stringify(now.access) === JSON.stringify(session.access) && [session.cluster, 'none'].includes(now.cluster);
  if (!isSame && session === shownSession && !hasUnsavedEdits()) {
    render(now);
  }
  return isSame;
}

/** Returns the current session, or null if the request fails. */
async function sessionNow() {
  try {
    return await getSession();
  } catch (failure) {
    if (failure instanceof Refused || failure instanceof Silent) {
      return null;
    }
    throw failure;
  }
}

/** @param {string} name */
function markView(name) {
  setTitle(`${name[0]?.toUpperCase()}${name.slice(1)}`);
  for (const link of document.querySelectorAll('header nav a')) {
    if (link.getAttribute('href') === `#${name}`) {
      link.setAttribute('aria-current', 'page');
    } else {
      link.removeAttribute('aria-current');
    }
  }
}

/** @param {Access} access */
function showWho(access) {
  const out = el('button', { type: 'button', class: 'quiet', onclick: () => {
    if (confirmDiscard()) {
      keepToken(null);
      void show();
    }
  } }, 'Sign out');
  fill(who, access.enabled ? access.user : el('span', { class: 'note', title: 'Every client that this server admits can read and modify all data.' }, 'Authentication disabled'), token() !== null && access.user !== null && out);
}

function navigate() {
  if (!mayLeave()) {
    return;
  }
  if (shown?.follow?.()) {
    shows++; // Cancels a switch to another view that still waits for the server.
    shownUrl = location.href;
  } else {
    void show();
  }
}

document.querySelector('.skip')?.addEventListener('click', (event) => {
  event.preventDefault();
  main.focus();
});
document.getElementById('help')?.addEventListener('click', showHelp);
listenToKeys(() => shown?.close?.());
addEventListener('hashchange', navigate);
addEventListener('beforeunload', (event) => {
  if (hasUnsavedEdits()) {
    event.preventDefault();
  }
});
// If the token is revoked during an edit, the editor stays open so that its text can be copied.
addEventListener('stranger', () => hasUnsavedEdits() || void show());
void show();
