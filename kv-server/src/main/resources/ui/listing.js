/** Reads all pages of a listing, up to a limit. */

const PAGE = 1_000;
/** Enough for the locks of the largest group of partitions. */
const PAGES_MAX = 20;

/**
 * @template {{ cursor?: string }} P
 * @param {Pick<import('./live.js').Reader, 'get'>} reader
 * @param {string} path
 * @param {import('./api.js').Parameters} parameters
 * @returns {Promise<P[]>} the last page has a cursor if the listing is incomplete
 */
export async function allPages(reader, path, parameters) {
  /** @type {P[]} */
  const pages = [];
  do {
    pages.push(await reader.get(path, { ...parameters, limit: PAGE, cursor: pages.at(-1)?.cursor }));
  } while (pages.length < PAGES_MAX && pages.at(-1)?.cursor);
  return pages;
}
