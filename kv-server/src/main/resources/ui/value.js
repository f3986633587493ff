/** Displays stored values: UTF-8 as text, and anything else as a hex dump. */

import { el, fill } from './dom.js';
import { bytes, line, number } from './format.js';

const SHOWN_CHARACTERS_MAX = 100_000;
const SHOWN_BYTES_MAX = 4_096;
const BYTES_A_LINE = 16;

/** @param {KeyValue} item */
export function preview(item) {
  return item.encoding === 'utf8' ? line(item.value, 120) : `${bytes(sizeOf(item))} of binary data`;
}

/** @param {KeyValue} item */
export function sizeOf(item) {
  return item.encoding === 'utf8' ? new TextEncoder().encode(item.value).length : (item.value.length / 4) * 3 - (item.value.match(/=*$/)?.[0].length ?? 0);
}

/**
 * Returns why the value cannot be edited safely in a browser, or null if editing is safe. A textarea can hold neither binary data
 * nor mixed line endings.
 *
 * @param {KeyValue} item
 */
export function whyNotEdited(item) {
  if (item.encoding !== 'utf8') {
    return 'A binary value can only be replaced with a file.';
  }
  const isMixed = item.value.includes('\r') && /\r(?!\n)|(?<!\r)\n/.test(item.value);
  return isMixed ? 'This value has mixed line endings, which the browser would change. It can only be replaced with a file.' : null;
}

/**
 * Returns the edited text with the original value's line endings.
 *
 * @param {string} edited
 * @param {KeyValue | null} before
 */
export function withLineEnds(edited, before) {
  return before?.value.includes('\r\n') ? edited.replace(/\r?\n/g, '\r\n') : edited;
}

/**
 * @param {Element} into
 * @param {Value} item
 */
export function showValue(into, item) {
  if (item.encoding !== 'utf8') {
    fill(into, el('pre', { class: 'value', tabindex: 0, 'aria-label': 'Value, in hexadecimal' }, dump(item)));
    return;
  }
  if (item.value === '') {
    fill(into, el('p', { class: 'note' }, 'The value is empty.'));
    return;
  }
  const rest = item.value.length - SHOWN_CHARACTERS_MAX;
  const shown = el('pre', { class: 'value', tabindex: 0, 'aria-label': 'Value' }, item.value.slice(0, SHOWN_CHARACTERS_MAX));
  const all = el('button', { type: 'button', class: 'quiet', onclick: () => {
    fill(shown, item.value);
    all.remove();
  } }, `Show ${number(rest)} more characters`);
  fill(into, shown, rest > 0 && all);
}

/** @param {Value} item */
export function bytesOf(item) {
  return item.encoding === 'utf8' ? new TextEncoder().encode(item.value) : Uint8Array.from(atob(item.value), (character) => character.charCodeAt(0));
}

/**
 * Encodes bytes as the server does: as text if they are valid UTF-8, and otherwise as base64.
 *
 * @param {Uint8Array} content
 * @returns {Value}
 */
export function fromBytes(content) {
  try {
    return { encoding: 'utf8', value: new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(content) };
  } catch {
    return { encoding: 'base64', value: btoa(Array.from(content, (byte) => String.fromCharCode(byte)).join('')) };
  }
}

/** @param {Value} item */
export function dump(item) {
  const all = bytesOf(item);
  const lines = [];
  for (let at = 0; at < Math.min(all.length, SHOWN_BYTES_MAX); at += BYTES_A_LINE) {
    const part = [...all.slice(at, at + BYTES_A_LINE)];
    const digits = part.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const letters = part.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.')).join('');
    lines.push(`${at.toString(16).padStart(4, '0')}  ${digits.padEnd(BYTES_A_LINE * 3)} ${letters}`);
  }
  return lines.join('\n') + (all.length > SHOWN_BYTES_MAX ? `\n… ${bytes(all.length)} in total` : '');
}
