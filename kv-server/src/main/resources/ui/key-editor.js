/**
 * The editor for one key. After a conflicting write, it shows the current value above the user's edit, and offers to overwrite
 * the current value.
 */

import { ConfirmButton } from './confirm-button.js';
import { el, fill } from './dom.js';
import { number } from './format.js';
import { jsonWarning } from './json-warning.js';
import { confirmDiscard, forgetEdits, trackEdits } from './unsaved.js';
import { showValue, withLineEnds } from './value.js';
import { describe, put, revisionOf } from './writing.js';

/**
 * @param {string} key
 * @param {import('./writing.js').Seen} item
 * @param {(isSaved: boolean) => void} done called after saving or cancelling
 */
export function keyEditor(key, item, done) {
  let seen = item;
  const save = new ConfirmButton('main', 'Save', submit);
  // The first click of a double click on Save may move this button under the pointer.
  const cancel = el('button', { type: 'button', onclick: (/** @type {MouseEvent} */ event) => event.detail <= 1 && finish(false) }, 'Cancel');
  const area = textArea(item?.value ?? '', save.node, cancel);
  const outcome = el('div', { class: 'notice', role: 'alert', hidden: true });
  const change = el('p', { class: 'notice', role: 'alert', hidden: true });
  const warning = jsonWarning(area, save);
  const node = el(
    'div', { class: 'editor' },
    outcome,
    change,
    el('label', { for: 'editor' }, item ? 'New value' : 'Value'),
    area,
    warning.node,
    el('div', { class: 'actions' }, save.node, cancel, el('span', { class: 'note' }, el('kbd', {}, 'Ctrl'), ' ', el('kbd', {}, 'Enter'), ' to save')),
  );

  /** @param {boolean} isLocked whether to reject input, which would be lost when the editor closes */
  function lock(isLocked) {
    area.readOnly = cancel.disabled = isLocked;
  }

  /** @param {boolean} isSaved */
  function finish(isSaved) {
    lock(true);
    forgetEdits(area);
    done(isSaved);
  }

  async function submit() {
    if (area.readOnly || !warning.allows(seen ?? null)) {
      return;
    }
    lock(true);
    outcome.hidden = true; // It does not apply to this attempt.
    const result = await put(key, seen, withLineEnds(area.value, item ?? null));
    if (result.is === 'done') {
      finish(true);
      return;
    }
    lock(false);
    fill(outcome, el('p', {}, ...describe(result, 'value', 'saved')), result.now !== undefined && theirs(result.now, item));
    outcome.hidden = false;
    if (result.now !== undefined) {
      seen = result.now;
      change.hidden = true;
      save.ask(seen ? 'Overwrite with my value' : 'Recreate key');
    }
  }

  return {
    node,
    focus: () => area.focus(),
    /**
     * Warns as soon as the key changes, so that the user knows before saving.
     *
     * @param {KeyValue | null} now
     */
    changed(now) {
      const isChanged = revisionOf(now) !== revisionOf(seen);
      if (!area.readOnly && isChanged === change.hidden) {
        fill(change, el('strong', {}, 'This key changed while you were editing it. '), 'When you save, you can review the change before overwriting it.');
        change.hidden = !isChanged;
      }
    },
  };
}

/**
 * @param {string} value
 * @param {HTMLButtonElement} save
 * @param {HTMLButtonElement} cancel
 */
function textArea(value, save, cancel) {
  const area = el('textarea', { id: 'editor', rows: 8, spellcheck: 'false', autocomplete: 'off', onkeydown: (/** @type {KeyboardEvent} */ event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && !event.repeat) {
      save.click();
    } else if (event.key === 'Escape') {
      event.stopPropagation();
      // Asks for confirmation, because Escape, unlike the Cancel button, is easily pressed by accident.
      if (!event.repeat && !cancel.disabled && confirmDiscard()) {
        cancel.click();
      }
    }
  } });
  area.value = value;
  trackEdits(area);
  return area;
}

/**
 * @param {KeyValue | null} now
 * @param {import('./writing.js').Seen} original the key when the editor was opened
 */
function theirs(now, original) {
  if (!now) {
    return el('p', {}, `Your value is below.${original?.lease ? ' If you recreate the key, it will not expire.' : ''}`);
  }
  const value = el('div');
  showValue(value, now);
  return el('div', {}, el('p', {}, `The current value (revision ${number(now.modRevision)}) is shown below, followed by your edit.`), value);
}
