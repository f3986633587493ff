/** Keeps the current view and its parameters in the URL fragment, so that links and the Back button work. */

import { query } from './api.js';
import { percentDecode } from './binary.js';

/** @returns {{ view: string, parameters: Map<string, string> }} */
export function here() {
  const [view = '', rest = ''] = location.hash.slice(1).split(/\?(.*)/s, 2);
  const pairs = rest.replaceAll('+', ' ').split('&').map((pair) => pair.split(/=(.*)/s, 2));
  return { view: view || 'cluster', parameters: new Map(pairs.map(([name = '', value = '']) => [name, percentDecode(value)])) };
}

/**
 * @param {string} view
 * @param {import('./api.js').Parameters} [parameters]
 */
export function linkTo(view, parameters = {}) {
  const rest = query(parameters);
  return rest ? `#${view}?${rest}` : `#${view}`;
}
