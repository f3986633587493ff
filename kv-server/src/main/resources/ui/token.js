/** Stores the authentication token for this browser tab only, until the tab is closed. */

const NAME = 'balsa.token';

export function token() {
  return sessionStorage.getItem(NAME);
}

/** @param {string | null} value */
export function keepToken(value) {
  if (value) {
    sessionStorage.setItem(NAME, value);
  } else {
    sessionStorage.removeItem(NAME);
  }
}
