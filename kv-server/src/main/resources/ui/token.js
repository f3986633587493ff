/** Stores the authentication token for this browser tab only, until the tab is closed. */

const NAME = 'balsa.token';
/** Far more than any token has, and less than servers and proxies accept in a header. */
const LENGTH_MAX = 4_096;

export function token() {
  return sessionStorage.getItem(NAME);
}

/**
 * Returns whether a text can be sent as a token. Any other would make every request fail.
 *
 * @param {string} value
 */
export function isWellFormed(value) {
  return value.length <= LENGTH_MAX && /^[ -~]+$/.test(value);
}

/** @param {string | null} value */
export function keepToken(value) {
  if (value) {
    sessionStorage.setItem(NAME, value.slice(0, LENGTH_MAX + 1)); // Fits the storage, and is still too long.
  } else {
    sessionStorage.removeItem(NAME);
  }
}
