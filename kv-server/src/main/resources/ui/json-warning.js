/** Warns before the editor replaces a JSON document with invalid JSON. */

import { el, fill } from './dom.js';

/** @param {import('./confirm-button.js').ConfirmButton} save the Save button, which is labelled “Save anyway” while the warning is visible */
export function jsonWarning(save) {
  const node = el('p', { class: 'notice', role: 'alert', hidden: true });
  let label = save.node.textContent;

  /** Must be called whenever the edit changes. */
  function dismiss() {
    if (!node.hidden) {
      node.hidden = true;
      save.withdraw(label);
    }
  }

  return {
    node,
    dismiss,
    /**
     * Returns whether the edit may be saved, and shows the warning if not. If the user saves again without changing the text, the
     * edit is allowed.
     *
     * @param {KeyValue | null} stored
     * @param {Value} edited
     */
    allows(stored, edited) {
      const error = node.hidden && isDocument(stored) ? syntaxError(edited) : null;
      if (error === null) {
        dismiss();
        return true;
      }
      fill(node, el('strong', {}, 'The stored value is JSON, but your edit is not valid JSON. '), error);
      node.hidden = false;
      label = save.node.textContent;
      save.ask('Save anyway');
      return false;
    },
  };
}

/**
 * Returns whether the value is a JSON object or array. Other values, such as `5`, may be valid JSON only by accident.
 *
 * @param {KeyValue | null} item
 */
function isDocument(item) {
  return item !== null && /^\s*[{[]/.test(item.value) && syntaxError(item) === null;
}

/** @param {Value} json */
function syntaxError(json) {
  if (json.encoding !== 'utf8') {
    return 'It is binary data.';
  }
  try {
    JSON.parse(json.value);
    return null;
  } catch (failure) {
    return /** @type {SyntaxError} */ (failure).message;
  }
}
