/**
 * Permission checks. The server rejects a request for a key range that the user may read only in part, so the page uses these
 * checks to request only fully readable ranges.
 */

/**
 * Returns the sorted prefixes for which one of these permissions is granted. Omits single-key grants, and any prefix that a
 * shorter one already covers.
 *
 * @param {Access} access
 * @param {Grant['rights']} rights
 */
export function prefixesWith(access, rights) {
  const granted = access.grants.filter((grant) => grant.key === undefined && grant.rights.some((right) => rights.includes(right))).map((grant) => grant.prefix);
  return [...new Set(granted)].filter((prefix) => !granted.some((other) => other !== prefix && prefix.startsWith(other))).sort();
}

/**
 * @param {Access} access
 * @param {Grant['rights'][number]} right
 * @param {string} prefix
 */
export function may(access, right, prefix) {
  return access.grants.some((grant) => grant.rights.includes(right) && prefix.startsWith(grant.prefix));
}
