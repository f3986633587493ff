/** Streams key changes from the watch API. */

import { Refused, Silent, readHeaders, send } from './api.js';
import { parse } from './binary.js';

/** The pause between two reads of the stream, so that the page processes frequent changes in batches. */
const GULP_MILLIS = 100;
const AGAIN_MILLIS = 2_000;

/**
 * Watches a prefix until stopped, or until the server rejects the watch with a 4xx status other than 421 or 429. Reconnects after an
 * outage. Disconnects while the page is hidden, to free one of the browser's few connections and to reduce server load.
 *
 * @param {string} prefix
 * @param {(events: WatchEvent[]) => void} tell
 * @param {(problem: Refused | Silent | null) => void} fail called with each error, and with null on each successful connection
 * @returns {{ stop: () => void, resume: () => void }} `resume` continues a watch that was denied, and otherwise does nothing
 */
export function changes(prefix, tell, fail) {
  let isStopped = false;
  let isDenied = false;
  let stream = new AbortController();
  let from = /** @type {number | null} */ (null);

  async function follow() {
    const response = await send('v1/watch', { prefix, from }, { headers: { ...readHeaders(), Accept: 'application/x-ndjson' }, signal: stream.signal });
    fail(null);
    const reader = /** @type {ReadableStream<Uint8Array>} */ (response.body).pipeThrough(/** @type {any} */ (new TextDecoderStream())).getReader();
    let rest = '';
    for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
      const lines = (rest + piece.value).split('\n');
      rest = lines.pop() ?? '';
      const events = lines.map((line) => /** @type {WatchEvent & { more?: true }} */ (parse(line)));
      for (const event of events) {
        from = 'revision' in event && !event.more ? event.revision + 1 : from;
      }
      tell(events);
      await pause(GULP_MILLIS);
    }
  }

  /** @returns {Promise<boolean>} whether to retry */
  async function attempt() {
    await seen();
    stream = new AbortController();
    try {
      await follow();
    } catch (failure) {
      if (stream.signal.aborted) {
        return true;
      }
      const problem = failure instanceof Refused ? failure : new Silent('the server closed the stream');
      fail(problem);
      if (problem instanceof Refused && problem.isFinal) {
        isDenied = [401, 403].includes(problem.status);
        return false;
      }
    }
    await pause(AGAIN_MILLIS);
    return true;
  }

  async function run() {
    while (!isStopped && (await attempt()));
  }

  const rest = () => document.hidden && stream.abort();
  document.addEventListener('visibilitychange', rest);
  void run();
  return {
    resume: () => {
      if (isDenied) {
        isDenied = false;
        void run();
      }
    },
    stop: () => {
      isStopped = true;
      stream.abort();
      document.removeEventListener('visibilitychange', rest);
    },
  };
}

/** Waits until the page is visible. */
function seen() {
  return new Promise((resolve) => {
    const look = () => {
      if (!document.hidden) {
        document.removeEventListener('visibilitychange', look);
        resolve(null);
      }
    };
    document.addEventListener('visibilitychange', look);
    look();
  });
}

/** @param {number} millis */
function pause(millis) {
  return new Promise((resolve) => {
    setTimeout(resolve, millis);
  });
}
