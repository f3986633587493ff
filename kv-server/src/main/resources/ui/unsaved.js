/** Protects the text or file in the open editor from being discarded without confirmation. */

/** @type {{ node: Element, content: () => unknown, original: unknown } | null} */
let editor = null;

/**
 * @param {Element} node the editor's input
 * @param {() => unknown} content returns what the user has entered; its current result is the baseline for detecting edits
 */
export function trackEdits(node, content) {
  editor = { node, content, original: content() };
}

/** @param {Element} node a slow save may finish after the user has opened another editor */
export function forgetEdits(node) {
  editor = editor?.node === node ? null : editor;
}

export function hasUnsavedEdits() {
  return editor !== null && editor.node.isConnected && editor.content() !== editor.original;
}

/** Returns whether the editor may be closed. Asks the user if that would lose changes, but only once for the same changes. */
export function confirmDiscard() {
  if (editor && hasUnsavedEdits()) {
    if (!confirm('Discard your unsaved changes?')) {
      return false;
    }
    editor.original = editor.content();
  }
  return true;
}
