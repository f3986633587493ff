/** Shows the line-by-line difference between two values. */

import { el } from './dom.js';
import { counted, line } from './format.js';
import { dump } from './value.js';

/**
 * The maximum size of the comparison table: the number of old lines times the number of new lines in the changed region. If the
 * table would be larger, all lines of the region are shown as replaced.
 */
const TABLE_CELLS_MAX = 4_000_000;
const CONTEXT_LINES = 2;
const SHOWN_LINES_MAX = 2_000;
const LINE_CHARACTERS_MAX = 100_000;

/** @typedef {{ mark: ' ' | '-' | '+', text: string }} Line */

/**
 * Returns an element that shows the difference between two values. Binary values are compared as hex dumps.
 *
 * @param {Value | null} before the old version, or null if the key did not exist
 * @param {Value | null} after
 */
export function diff(before, after) {
  const lines = compare(linesOf(before), linesOf(after));
  if (lines.every(({ mark }) => mark === ' ')) {
    return el('p', { class: 'note' }, before?.value === after?.value ? 'The value is the same.' : 'The binary values differ only beyond the part that can be shown here.');
  }
  const node = el('pre', { class: 'value diff', tabindex: 0, role: 'group', 'aria-label': 'Difference' });
  let hidden = 0;
  const flush = () => {
    if (hidden > 0) {
      node.append(el('span', { class: 'note' }, `… ${counted(hidden, 'unchanged line')}`));
    }
    hidden = 0;
  };
  let shown = 0;
  for (const [i, { mark, text }] of lines.entries()) {
    if (lines.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).every((near) => near.mark === ' ')) {
      hidden++;
      continue;
    }
    flush();
    if (++shown > SHOWN_LINES_MAX) {
      node.append(el('span', { class: 'note' }, '… Use “balsa diff” to see the remaining changes.'));
      break;
    }
    node.append(el(mark === ' ' ? 'span' : mark === '+' ? 'ins' : 'del', {}, `${mark} ${line(text, LINE_CHARACTERS_MAX)}`));
  }
  flush();
  return node;
}

/** @param {Value | null} item */
function linesOf(item) {
  return item ? (item.encoding === 'base64' ? dump(item) : item.value).split('\n') : [];
}

/**
 * Returns all lines of both texts, aligned by their longest common subsequence unless the changed region is too large.
 *
 * @param {string[]} before
 * @param {string[]} after
 * @returns {Line[]}
 */
function compare(before, after) {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && before[head] === after[head]) {
    head++;
  }
  let tail = 0;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) {
    tail++;
  }
  const middle = align(before.slice(head, before.length - tail), after.slice(head, after.length - tail));
  return [...marked(' ', before.slice(0, head)), ...middle, ...marked(' ', before.slice(before.length - tail))];
}

/**
 * @param {string[]} before
 * @param {string[]} after
 * @returns {Line[]}
 */
function align(before, after) {
  /** @type {Line[]} */
  const lines = [];
  let i = 0;
  let j = 0;
  if (before.length * after.length <= TABLE_CELLS_MAX) {
    const common = commonLengths(before, after);
    while (i < before.length && j < after.length) {
      if (before[i] === after[j]) {
        lines.push({ mark: ' ', text: before[i++] ?? '' });
        j++;
      } else if (common(i + 1, j) >= common(i, j + 1)) {
        lines.push({ mark: '-', text: before[i++] ?? '' });
      } else {
        lines.push({ mark: '+', text: after[j++] ?? '' });
      }
    }
  }
  return [...lines, ...marked('-', before.slice(i)), ...marked('+', after.slice(j))];
}

/**
 * Returns a function of (i, j) that gives the length of the longest common subsequence of `before.slice(i)` and `after.slice(j)`.
 *
 * @param {string[]} before
 * @param {string[]} after
 */
function commonLengths(before, after) {
  const width = after.length + 1;
  const table = new Uint16Array((before.length + 1) * width);
  const at = (/** @type {number} */ i, /** @type {number} */ j) => table[i * width + j] ?? 0;
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      table[i * width + j] = before[i] === after[j] ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
    }
  }
  return at;
}

/**
 * @param {Line['mark']} mark
 * @param {string[]} texts
 * @returns {Line[]}
 */
function marked(mark, texts) {
  return texts.map((text) => ({ mark, text }));
}
