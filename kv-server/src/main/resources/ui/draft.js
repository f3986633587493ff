/** The new value in the editor: the text that the user types, or a file that takes its place. */

import { el, fill, text } from './dom.js';
import { bytes, line } from './format.js';
import { trackEdits } from './unsaved.js';
import { fromBytes, showValue, whyNotEdited, withLineEnds } from './value.js';

/** The server's limit. A larger file is not even read, because it might not fit in memory. */
const VALUE_BYTES_MAX = 1024 * 1024;

export class Draft {
  #area = el('textarea', { id: 'editor', rows: 8, spellcheck: 'false', autocomplete: 'off' });
  #input = el('input', { type: 'file', hidden: true, onchange: () => void this.#choose(this.#input.files?.[0]) });
  #chooseButton = el('button', { type: 'button', onclick: () => this.#input.click() }, 'Upload a file');
  #removeButton = el('button', { type: 'button', onclick: () => this.#remove() }, 'Remove file');
  #caption = el('p', { class: 'note' });
  #preview = el('div');
  #problem = el('p', { class: 'notice', role: 'alert', hidden: true });
  #typing;
  #item;
  #isText;
  #changed;
  /** @type {{ file: File, value: Value | null } | null} the chosen file, whose value is null until it has been read */
  #upload = null;

  /**
   * @param {import('./writing.js').Seen} item
   * @param {() => void} changed
   */
  constructor(item, changed) {
    this.#item = item ?? null;
    this.#isText = !item || !whyNotEdited(item);
    this.#changed = changed;
    this.#area.value = this.#isText ? item?.value ?? '' : '';
    this.#area.addEventListener('input', () => this.#edited());
    this.#typing = el('div', {}, el('label', { for: 'editor' }, item ? 'New value' : 'Value'), this.#area);
    const buttons = el('div', { class: 'actions upload' }, this.#chooseButton, this.#removeButton, this.#input);
    this.node = el('div', {}, this.#typing, this.#caption, this.#preview, buttons, this.#problem);
    this.#render();
    trackEdits(this.node, () => this.#upload ?? this.#area.value);
  }

  /** @returns {Value | null} null if there is nothing to save yet */
  value() {
    if (this.#upload) {
      return this.#upload.value;
    }
    return this.#isText ? { encoding: 'utf8', value: withLineEnds(this.#area.value, this.#item) } : null;
  }

  /** Explains why there is nothing to save. */
  askForFile() {
    this.#report(this.#upload ? 'The file has not been read yet.' : 'Upload a file first.');
  }

  /** @param {boolean} isLocked */
  lock(isLocked) {
    this.#area.readOnly = this.#chooseButton.disabled = this.#removeButton.disabled = isLocked;
  }

  focus() {
    (this.#typing.hidden ? this.#chooseButton : this.#area).focus();
  }

  /** @param {File | undefined} file */
  async #choose(file) {
    this.#input.value = ''; // Otherwise, choosing the same file again would fire no event.
    if (!file) {
      return;
    }
    if (file.size > VALUE_BYTES_MAX) {
      this.#report(`“${line(file.name)}” is too large. A value is limited to ${bytes(VALUE_BYTES_MAX)}.`);
      return;
    }
    const upload = { file, value: /** @type {Value | null} */ (null) };
    this.#upload = upload;
    this.#render();
    this.#edited();
    upload.value = await file.arrayBuffer().then((content) => fromBytes(new Uint8Array(content)), () => null);
    if (upload !== this.#upload) {
      return;
    }
    if (upload.value) {
      this.#render();
      this.#edited();
    } else {
      this.#remove();
      this.#report(`Could not read “${line(file.name)}”.`);
    }
  }

  #remove() {
    this.#upload = null;
    this.#render();
    this.#edited();
    this.focus();
  }

  #render() {
    const upload = this.#upload;
    const shown = upload ? upload.value : this.#isText ? null : this.#item;
    this.#typing.hidden = upload !== null || !this.#isText;
    this.#caption.hidden = !this.#typing.hidden;
    this.#removeButton.hidden = !upload;
    text(this.#caption, upload ? `New value, from “${line(upload.file.name)}” (${bytes(upload.file.size)})` : 'Current value');
    fill(this.#preview);
    if (shown) {
      showValue(this.#preview, shown);
    }
  }

  #edited() {
    this.#problem.hidden = true;
    this.#changed();
  }

  /** @param {string} problem */
  #report(problem) {
    text(this.#problem, problem);
    this.#problem.hidden = false;
  }
}
