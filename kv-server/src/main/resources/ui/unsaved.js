/** Protects the text in the open editor from being discarded without confirmation. */

/** @type {{ area: HTMLTextAreaElement, original: string } | null} */
let editor = null;

/** @param {HTMLTextAreaElement} area the editor's text area; its current text is the baseline for detecting edits */
export function trackEdits(area) {
  editor = { area, original: area.value };
}

/** @param {HTMLTextAreaElement} area a slow save may finish after the user has opened another editor */
export function forgetEdits(area) {
  editor = editor?.area === area ? null : editor;
}

export function hasUnsavedEdits() {
  return editor !== null && editor.area.isConnected && editor.area.value !== editor.original;
}

/** Returns whether the editor may be closed. Asks the user if that would lose changes, but only once for the same changes. */
export function confirmDiscard() {
  if (editor && hasUnsavedEdits()) {
    if (!confirm('Discard your unsaved changes?')) {
      return false;
    }
    trackEdits(editor.area);
  }
  return true;
}
