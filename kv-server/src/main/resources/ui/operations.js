/** Computes recent operation rates and latencies from the servers' cumulative histograms. */

const KEPT_MILLIS = 5 * 60_000;
/** The window over which rates and percentiles are computed. A shorter window would make the figures fluctuate. */
const WINDOW_MILLIS = 10_000;

/** @typedef {'writes' | 'reads'} Kind */
/**
 * The number of operations in each latency bucket, during the `millis` milliseconds before the time `at`.
 *
 * @typedef {{ at: number, millis: number, counts: Record<Kind, number[]> }} Sample
 */
/** @typedef {{ perSecond: number, half: string | null, most: string | null }} Figures */

export class OperationHistory {
  /** @type {Sample[]} */
  samples = [];
  /** @type {number[]} */
  upToMicros = [];
  /** @type {Map<string, Operations>} */
  #last = new Map();
  #at = 0;

  /**
   * @param {ServerReport[]} servers
   * @param {number} now in milliseconds
   */
  add(servers, now) {
    /** @type {Sample} */
    const sample = { at: now, millis: now - this.#at, counts: { writes: [], reads: [] } };
    for (const { status, operations } of servers) {
      this.upToMicros = operations.upToMicros;
      const before = this.#last.get(status.id);
      this.#last.set(status.id, operations);
      if (before) {
        grow(sample.counts.writes, operations.writes, before.writes);
        grow(sample.counts.reads, operations.reads, before.reads);
      }
    }
    if (this.#at > 0) {
      this.samples = [...this.samples, sample].filter(({ at }) => at > now - KEPT_MILLIS);
    }
    this.#at = now;
  }

  /**
   * Returns the rate and the median and 99th percentile latency in the current window, or null if there are no samples yet.
   *
   * @param {Kind} kind
   * @returns {Figures | null}
   */
  figures(kind) {
    const last = this.samples.at(-1);
    if (!last) {
      return null;
    }
    const late = this.samples.filter(({ at }) => at > last.at - WINDOW_MILLIS);
    const counts = [...this.upToMicros, Infinity].map((_, i) => total(late.map((sample) => sample.counts[kind][i] ?? 0)));
    const seconds = total(late.map((sample) => sample.millis)) / 1000;
    return { perSecond: total(counts) / seconds, half: this.#share(counts, 0.5), most: this.#share(counts, 0.99) };
  }

  /**
   * Returns the operations per second of each sample, oldest first.
   *
   * @param {Kind} kind
   */
  rates(kind) {
    return this.samples.map(({ millis, counts }) => (total(counts[kind]) * 1000) / millis);
  }

  /**
   * Formats a latency percentile as the upper bound of its histogram bucket, such as `≤ 5 ms`. The last bucket has no upper
   * bound, so its lower bound is shown with `>`. Does not interpolate, because the distribution within a bucket is unknown.
   *
   * @param {number[]} counts
   * @param {number} share
   */
  #share(counts, share) {
    const wanted = total(counts) * share;
    let seen = 0;
    const at = counts.findIndex((many) => (seen += many) >= wanted);
    if (wanted === 0) {
      return null;
    }
    const bound = this.upToMicros[at];
    return bound === undefined ? `> ${(this.upToMicros.at(-1) ?? 0) / 1e6} s` : `≤ ${bound < 1e6 ? `${bound / 1000} ms` : `${bound / 1e6} s`}`;
  }
}

/** @param {number[]} counts */
function total(counts) {
  return counts.reduce((sum, value) => sum + value, 0);
}

/**
 * Adds the increase of each counter to `sum`. A decrease means that the server has restarted and counts from zero.
 *
 * @param {number[]} sum
 * @param {number[]} now
 * @param {number[]} before
 */
function grow(sum, now, before) {
  const isNew = now.some((value, i) => value < (before[i] ?? 0));
  now.forEach((value, i) => {
    sum[i] = (sum[i] ?? 0) + value - (isNew ? 0 : (before[i] ?? 0));
  });
}
