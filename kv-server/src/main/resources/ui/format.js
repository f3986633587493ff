/** Formats numbers, times and stored strings for display. */

const count = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const clock = new Intl.DateTimeFormat('en', { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' });
const day = new Intl.DateTimeFormat('en', { day: 'numeric', month: 'short' });

/** @param {number} value */
export function number(value) {
  return value > 0 && value < 10 && !Number.isInteger(value) ? value.toFixed(1) : count.format(value);
}

/** @param {number} value */
export function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  let size = value;
  while (size >= 1024 && unit < units.length - 1) {
    size /= 1024;
    unit++;
  }
  return `${unit > 0 && size < 10 ? size.toFixed(1) : Math.floor(size)} ${units[unit]}`;
}

/**
 * Formats a duration with its two largest units, such as `3 h 12 min`.
 *
 * @param {number} millis
 */
export function duration(millis) {
  const seconds = Math.max(0, Math.floor(millis / 1000));
  const units = /** @type {[string, number][]} */ ([['d', 86400], ['h', 3600], ['min', 60], ['s', 1]]);
  const first = units.findIndex(([, size]) => seconds >= size);
  if (first < 0) {
    return '0 s';
  }
  let rest = seconds;
  const parts = [];
  for (const [unit, size] of units.slice(first, first + 2)) {
    const many = Math.floor(rest / size);
    rest %= size;
    if (many > 0) {
      parts.push(`${many} ${unit}`);
    }
  }
  return parts.join(' ');
}

/**
 * Formats a short interval, such as `0.5 ms` or `1.2 s`.
 *
 * @param {number} value
 */
export function millis(value) {
  return value < 1000 ? `${Number(value.toFixed(2))} ms` : `${Number((value / 1000).toFixed(1))} s`;
}

/**
 * Formats the time of day, with the date unless it is today.
 *
 * @param {Date} date
 */
export function time(date) {
  const isToday = date.toDateString() === new Date().toDateString();
  return isToday ? clock.format(date) : `${day.format(date)}, ${clock.format(date)}`;
}

/**
 * Formats the time of a key's version, including milliseconds. A user may copy this time into a command that reads the key as of
 * that time, and a time truncated to seconds would select an earlier version.
 *
 * @param {Date} date
 */
export function exactTime(date) {
  return `${time(date)}.${String(date.getMilliseconds()).padStart(3, '0')}`;
}

/**
 * Formats a stored string as one line, truncated if it is too long. Newlines and tabs are shown as symbols. Other control
 * characters, invisible formatting characters and the invalid bytes of binary keys are shown in hexadecimal.
 *
 * @param {string} stored
 * @param {number} [most] the maximum number of characters
 */
export function line(stored, most = 500) {
  const shown = stored.length > most ? `${stored.slice(0, most)}…` : stored;
  return shown.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\udc80-\udcff]/gu, (character) => {
    const point = /** @type {number} */ (character.codePointAt(0));
    const code = point >= 0xdc80 && point <= 0xdcff ? point & 0xff : point; // A byte of a binary key.
    return code === 10 ? '↵' : code === 9 ? '⇥' : `‹${code.toString(16).toUpperCase().padStart(2, '0')}›`;
  });
}

/**
 * Formats a key, prefix or lock name like {@link line}, and marks the spaces that a browser would hide.
 *
 * @param {string} stored
 * @param {number} [most] the maximum number of characters
 */
export function keyName(stored, most) {
  return line(stored, most).replace(/^ +| +$| {2,}/g, (spaces) => '␣'.repeat(spaces.length));
}

/**
 * @param {number} many
 * @param {string} one
 * @param {string} [others]
 */
export function counted(many, one, others = `${one}s`) {
  return `${number(many)} ${many === 1 ? one : others}`;
}

/**
 * Joins names into a phrase: `n1`, `n1 and n2`, `n1, n2 and n3`.
 *
 * @param {string[]} names
 * @param {string} [word]
 */
export function list(names, word = 'and') {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} ${word} ${names.at(-1)}`;
}

/**
 * Formats ascending numbers, such as `0–3, 7`.
 *
 * @param {number[]} numbers
 */
export function ranges(numbers) {
  const starts = numbers.filter((value, i) => numbers[i - 1] !== value - 1);
  const ends = numbers.filter((value, i) => numbers[i + 1] !== value + 1);
  return starts.map((start, i) => (start === ends[i] ? start : `${start}–${ends[i]}`)).join(', ');
}
