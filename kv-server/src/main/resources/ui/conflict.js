/** Shows what the editor would overwrite after another client has changed the key. */

import { diff } from './diff.js';
import { el, fill } from './dom.js';
import { number } from './format.js';
import { showValue } from './value.js';

/**
 * Returns the lease for the edited value. A key that was permanent, or did not exist, when the editor was opened never takes on
 * another client's lease. Any other key keeps its current lease.
 *
 * @param {import('./writing.js').Seen} original the key when the editor was opened
 * @param {import('./writing.js').Seen} now
 */
export function leaseAfterEdit(original, now) {
  return original?.lease ? now?.lease : undefined;
}

/**
 * @param {import('./writing.js').Seen} original the key when the editor was opened
 * @param {KeyValue | null} now
 * @returns {{ node: Element, update: (edited: Value | null) => void }}
 */
export function conflict(original, now) {
  if (!now) {
    return { node: el('p', { class: 'note' }, `Your value is above.${original?.lease ? ' If you recreate the key, it will not expire.' : ''}`), update: () => {} };
  }
  const changes = el('div');
  const value = el('div');
  const complete = el('details', { ontoggle: () => showValue(value, now) }, el('summary', { class: 'note' }, 'Current value'), value);
  const intro = el('p', { class: 'note' }, `Overwriting changes the current value (revision ${number(now.modRevision)}) as follows:`);
  const expiry = original?.lease !== now.lease && el('p', {}, expiryChange(original, now));
  return { node: el('div', {}, intro, changes, complete, expiry), update: (edited) => fill(changes, edited && diff(now, edited)) };
}

/**
 * @param {import('./writing.js').Seen} original
 * @param {KeyValue} now
 */
function expiryChange(original, now) {
  if (!now.lease) {
    return 'The key no longer expires, and neither will your value.';
  }
  return `The key now expires with lease ${now.lease}${leaseAfterEdit(original, now) ? ', and so will your value.' : '. If you overwrite it, it will not expire.'}`;
}
