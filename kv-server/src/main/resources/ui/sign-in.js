/** The sign-in form, which asks for a token when authentication is enabled. */

import { el, fill } from './dom.js';
import { keepToken, token } from './token.js';

/**
 * @param {Element} root
 * @param {() => void} done
 */
export function signIn(root, done) {
  const input = el('input', { id: 'token', type: 'password', autocomplete: 'off', spellcheck: 'false', required: true, 'aria-describedby': 'token-note' });
  fill(
    root,
    el(
      'form', { class: 'sign-in', onsubmit: (/** @type {Event} */ event) => {
        event.preventDefault();
        keepToken(input.value.trim());
        done();
      } },
      el('h1', {}, 'Sign in'),
      token() ? el('p', { class: 'notice', role: 'alert' }, 'This token is not valid. It may have been copied incorrectly, or have expired or been revoked.') : el('p', {}, 'This cluster requires authentication.'),
      el('label', { for: 'token' }, 'Token'),
      input,
      el('button', { class: 'main' }, 'Sign in'),
      el('p', { class: 'note', id: 'token-note' }, 'The token is stored only for this browser tab. An operator can create a token with ', el('code', {}, 'balsa token new USER'), '.'),
    ),
  );
  input.focus();
}
