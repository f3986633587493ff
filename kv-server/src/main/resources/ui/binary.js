/**
 * Represents keys that are not valid UTF-8 as strings. Each invalid byte becomes a lone surrogate from U+DC80 to U+DCFF, which
 * valid text never contains. Such a key can therefore be compared, split and sent back like any other.
 */

const SEQUENCE = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g;
const SURROGATES = 0xdc00;

/** @param {string} bytes one character per byte */
function fromBytes(bytes) {
  return bytes.replace(SEQUENCE, (sequence) => {
    const codes = [...sequence].map((byte) => byte.charCodeAt(0));
    try {
      return decodeURIComponent(codes.map((code) => `%${code.toString(16)}`).join(''));
    } catch {
      return String.fromCharCode(...codes.map((code) => SURROGATES + code));
    }
  });
}

/** @param {string} text */
export function percentEncode(text) {
  return text.replace(/([\udc80-\udcff])|[^\udc80-\udcff]+/gu, (part, byte) =>
    (byte ? `%${(part.charCodeAt(0) - SURROGATES).toString(16).toUpperCase()}` : encodeURIComponent(part)));
}

/** @param {string} encoded */
export function percentDecode(encoded) {
  return encoded.replace(/(?:%[0-9a-f]{2})+/gi, (escapes) =>
    fromBytes(String.fromCharCode(...escapes.slice(1).split('%').map((hex) => parseInt(hex, 16)))));
}

/**
 * Parses a JSON response. Decodes base64-encoded keys and folder names. Keeps a lease ID as a string if converting it to a number
 * would lose precision.
 *
 * @param {string} json
 * @returns {any}
 */
export function parse(json) {
  return JSON.parse(json, revive);
}

/**
 * @param {string} name
 * @param {any} value
 * @param {{ source?: string }} [context]
 */
function revive(name, value, context) {
  if (name === 'lease' && typeof value === 'number' && !Number.isSafeInteger(value)) {
    return context?.source ?? value;
  }
  if (value?.keyEncoding === 'base64') {
    value.key = fromBytes(atob(value.key));
  }
  for (const folder of value?.binaryFolders ?? []) {
    value.folders.push(fromBytes(atob(folder)));
  }
  return value;
}
