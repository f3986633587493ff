/** Warns before the editor replaces a JSON document with invalid JSON. */

import { el, fill } from './dom.js';

/**
 * @param {HTMLTextAreaElement} area
 * @param {import('./confirm-button.js').ConfirmButton} save the Save button, which is labelled “Save anyway” while the warning is visible
 */
export function jsonWarning(area, save) {
  const node = el('p', { class: 'notice', role: 'alert', hidden: true });
  let label = save.node.textContent;

  function dismiss() {
    if (!node.hidden) {
      node.hidden = true;
      save.withdraw(label);
    }
  }

  area.addEventListener('input', dismiss);
  return {
    node,
    /**
     * Returns whether the edit may be saved, and shows the warning if not. If the user saves again without changing the text, the
     * edit is allowed.
     *
     * @param {KeyValue | null} stored
     */
    allows(stored) {
      const error = node.hidden && isDocument(stored) ? syntaxError(area.value) : null;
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
  return item?.encoding === 'utf8' && /^\s*[{[]/.test(item.value) && syntaxError(item.value) === null;
}

/** @param {string} json */
function syntaxError(json) {
  try {
    JSON.parse(json);
    return null;
  } catch (failure) {
    return /** @type {SyntaxError} */ (failure).message;
  }
}
