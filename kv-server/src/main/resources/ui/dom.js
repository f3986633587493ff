/**
 * DOM helpers, through which the page creates its HTML elements. Strings always become text nodes, so stored data cannot inject
 * HTML.
 */

/** @typedef {Node | string | number | null | false} Child */
/** @typedef {Record<string, string | number | boolean | null | ((event: any) => void)>} Attributes */

/**
 * Creates an element. An attribute whose value is a function, such as `onclick`, adds a listener. The value true sets an empty
 * attribute, and null or false omits the attribute.
 *
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {Attributes} [attributes]
 * @param {Child[]} children
 * @returns {HTMLElementTagNameMap[K]}
 */
export function el(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') {
      element.addEventListener(name.slice(2), value);
    } else if (value !== null && value !== false) {
      element.setAttribute(name, value === true ? '' : String(value));
    }
  }
  fill(element, ...children);
  return element;
}

/**
 * Replaces the children of an element.
 *
 * @param {Element} element
 * @param {Child[]} children
 */
export function fill(element, ...children) {
  const nodes = children.filter((child) => child !== null && child !== false);
  element.replaceChildren(...nodes.map((child) => (child instanceof Node ? child : String(child))));
}

/**
 * Sets the text of an element only if it differs, which preserves the user's selection.
 *
 * @param {Element} element
 * @param {string | number} value
 */
export function text(element, value) {
  if (element.textContent !== String(value)) {
    element.textContent = String(value);
  }
}

/**
 * Scrolls as little as necessary to show an element, such as the outcome of a write.
 *
 * @param {Element} element
 */
export function reveal(element) {
  element.scrollIntoView({ block: 'nearest' });
}

/**
 * @template T
 * @typedef {{ node: Element, update: (item: T) => void }} Row
 */

/** @type {WeakMap<Element, Map<string, Row<any>>>} */
const rowsOf = new WeakMap();

/**
 * Synchronizes the children of an element with a list. Existing rows are updated in place, which preserves focus and selection.
 *
 * @template T
 * @param {Element} parent
 * @param {T[]} items
 * @param {(item: T) => string} keyOf
 * @param {(item: T) => Row<T>} make
 */
export function rows(parent, items, keyOf, make) {
  const before = rowsOf.get(parent) ?? new Map();
  /** @type {Map<string, Row<T>>} */
  const now = new Map();
  for (const item of items) {
    const key = keyOf(item);
    const row = before.get(key) ?? make(item);
    row.update(item);
    now.set(key, row);
  }
  before.forEach((row, key) => now.has(key) || row.node.remove());
  let at = parent.firstElementChild;
  for (const { node } of now.values()) {
    if (node === at) {
      at = at.nextElementSibling;
    } else {
      parent.insertBefore(node, at);
    }
  }
  rowsOf.set(parent, now);
}
