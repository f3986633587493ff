/**
 * The editor for one key. After a conflicting write, it shows the current value above the user's edit, and offers to overwrite
 * the current value.
 */

import { el, fill } from './dom.js';
import { number } from './format.js';
import { jsonWarning } from './json-warning.js';
import { confirmDiscard, trackEdits } from './unsaved.js';
import { showValue, withLineEnds } from './value.js';
import { put } from './writing.js';

/**
 * @param {string} key
 * @param {KeyValue | null} item the stored key, or null if the key does not exist yet
 * @param {() => void} done called after saving or cancelling
 */
export function keyEditor(key, item, done) {
  let seen = item;
  const area = textArea(item?.value ?? '', done);
  const save = el('button', { class: 'main' }, 'Save');
  const notice = el('div', { class: 'notice', role: 'alert', hidden: true });
  const warning = jsonWarning(area, save);
  const form = el(
    'form', { class: 'editor', onsubmit: (/** @type {Event} */ event) => {
      event.preventDefault();
      void submit();
    } },
    notice,
    el('label', { for: 'editor' }, item ? 'New value' : 'Value'),
    area,
    warning.node,
    el('div', { class: 'actions' }, save, el('button', { type: 'button', onclick: done }, 'Cancel'), el('span', { class: 'note' }, el('kbd', {}, 'Ctrl'), ' ', el('kbd', {}, 'Enter'), ' to save')),
  );

  async function submit() {
    if (!warning.allows(seen)) {
      return;
    }
    save.disabled = true;
    const result = await put(key, seen, withLineEnds(area.value, item));
    save.disabled = false;
    if (result.is === 'done') {
      done();
    } else if (result.is === 'overtaken') {
      overtaken(result.now);
    } else {
      tell(el('p', {}, el('strong', {}, result.is === 'refused' ? 'Not saved: ' : 'The value may or may not have been saved: '), `${result.why}.`));
    }
  }

  /** @param {Node[]} words */
  function tell(...words) {
    fill(notice, ...words);
    notice.hidden = false;
  }

  /** @param {KeyValue | null} now */
  function overtaken(now) {
    if (now === null && seen === null) {
      return;
    }
    seen = now;
    save.textContent = now ? 'Overwrite with my value' : 'Recreate key';
    tell(...theirs(now));
  }

  return {
    node: form,
    focus: () => area.focus(),
    /**
     * Warns as soon as another client changes the key, so that the user knows before saving.
     *
     * @param {KeyValue | null} now
     */
    changed(now) {
      if ((now?.modRevision ?? 0) !== (seen?.modRevision ?? 0) && !save.disabled) {
        tell(el('p', {}, el('strong', {}, 'This key changed while you were editing it. '), 'When you save, you can review the new value before overwriting it.'));
      }
    },
  };
}

/**
 * @param {string} value
 * @param {() => void} cancel
 */
function textArea(value, cancel) {
  const area = el('textarea', { id: 'editor', rows: 8, spellcheck: 'false', autocomplete: 'off', onkeydown: (/** @type {KeyboardEvent} */ event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      area.form?.requestSubmit();
    } else if (event.key === 'Escape') {
      cancelByKey(event, cancel);
    }
  } });
  area.value = value;
  trackEdits(area);
  return area;
}

/**
 * Asks for confirmation before discarding edits, because Escape, unlike the Cancel button, is easily pressed by accident.
 *
 * @param {KeyboardEvent} event
 * @param {() => void} cancel
 */
function cancelByKey(event, cancel) {
  event.stopPropagation();
  if (confirmDiscard()) {
    cancel();
  }
}

/** @param {KeyValue | null} now */
function theirs(now) {
  const value = el('div');
  if (now) {
    showValue(value, now);
  }
  const words = now ? `The current value (revision ${number(now.modRevision)}) is shown below, followed by your edit.` : 'The key was deleted. Your value is below.';
  return [el('p', {}, el('strong', {}, 'Not saved: another client changed this key. '), words), value];
}
