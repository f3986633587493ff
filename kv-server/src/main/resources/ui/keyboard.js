/**
 * Keyboard shortcuts and their help dialog. While a form field has the focus, all single-key shortcuts except Escape are ignored.
 */

import { el } from './dom.js';

const HELP = [
  ['1 2 3 4', 'Go to Cluster, Keys, Locks or Partitions'],
  ['/', 'Filter keys or locks by prefix'],
  ['↓ ↑ or j k', 'Select the next or previous entry; press Enter to open it'],
  ['n', 'Open or create a key'],
  ['e', 'Edit the selected key'],
  ['Ctrl Enter', 'Save'],
  ['Esc', 'Cancel editing, or close the key details'],
  ['?', 'Show keyboard shortcuts'],
];

/** @param {() => void} close called when Escape is pressed outside an input field */
export function listenToKeys(close) {
  document.addEventListener('keydown', (event) => {
    const target = /** @type {Element} */ (event.target);
    if (event.ctrlKey || event.metaKey || event.altKey || document.querySelector('dialog[open]')) {
      return;
    }
    if (event.key === 'Escape') {
      if (target.matches('input')) {
        /** @type {HTMLElement} */ (target).blur();
      } else {
        close();
      }
    } else if (!target.matches('input, textarea, select') && press(event.key)) {
      event.preventDefault();
    }
  });
}

/**
 * @param {string} key
 * @returns {boolean} whether the key was handled as a shortcut
 */
function press(key) {
  const step = { ArrowDown: 1, j: 1, ArrowUp: -1, k: -1 }[key];
  if (step) {
    return move(step);
  }
  if (key === '?') {
    showHelp();
    return true;
  }
  const view = document.querySelectorAll('header nav a')[Number(key) - 1];
  const target = view ?? document.querySelector(`[data-key="${CSS.escape(key)}"]:not([hidden], [hidden] *)`);
  if (target instanceof HTMLInputElement) {
    target.select();
    target.focus();
  } else if (target instanceof HTMLElement) {
    target.click();
  }
  return target instanceof HTMLElement;
}

/** @param {number} step */
function move(step) {
  const entries = /** @type {HTMLElement[]} */ ([...document.querySelectorAll('.keys a, .timeline summary')]);
  const isAt = (/** @type {Element} */ entry) => entry === document.activeElement;
  const at = entries.findIndex(entries.some(isAt) ? isAt : (entry) => entry.hasAttribute('aria-current'));
  const next = entries[at < 0 ? 0 : at + step];
  next?.focus();
  return entries.length > 0;
}

export function showHelp() {
  const dialog = el(
    'dialog', { 'aria-labelledby': 'help-title', onclose: () => dialog.remove() },
    el('h2', { id: 'help-title' }, 'Keyboard shortcuts'),
    el('dl', { class: 'shortcuts' }, ...HELP.map(([keys = '', what = '']) => el('div', {}, el('dt', {}, ...keys.split(' ').flatMap((key) => [key === 'or' ? 'or' : el('kbd', {}, key), ' '])), el('dd', {}, what)))),
    el('button', { type: 'button', class: 'main', onclick: () => dialog.close() }, 'Close'),
  );
  document.body.append(dialog);
  dialog.showModal();
}
