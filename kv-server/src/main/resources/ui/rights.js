/**
 * Permission checks. The server rejects a request for a key range that the user may read only in part, so the page uses these
 * checks to request only fully readable ranges, and single keys.
 */

/** @typedef {Grant['rights'][number]} Right */

/**
 * Returns the prefixes and the single keys for which one of these permissions is granted, each sorted. Omits those that another
 * prefix already covers.
 *
 * @param {Access} access
 * @param {Right[]} rights
 */
export function grantsWith(access, rights) {
  const grants = access.grants.filter((grant) => grant.rights.some((right) => rights.includes(right)));
  const prefixes = [...new Set(grants.flatMap((grant) => (grant.key === undefined ? grant.prefix : [])))];
  const keys = [...new Set(grants.flatMap((grant) => grant.key ?? []))];
  return {
    prefixes: prefixes.filter((prefix) => !prefixes.some((other) => other !== prefix && prefix.startsWith(other))).sort(),
    keys: keys.filter((key) => !prefixes.some((prefix) => key.startsWith(prefix))).sort(),
  };
}

/**
 * Returns whether the user has this permission for every key under the prefix.
 *
 * @param {Access} access
 * @param {Right} right
 * @param {string} prefix
 */
export function mayAllUnder(access, right, prefix) {
  return grantsWith(access, [right]).prefixes.some((granted) => prefix.startsWith(granted));
}

/**
 * Returns whether the user has this permission for one key.
 *
 * @param {Access} access
 * @param {Right} right
 * @param {string} key
 */
export function may(access, right, key) {
  return mayAllUnder(access, right, key) || grantsWith(access, [right]).keys.includes(key);
}
