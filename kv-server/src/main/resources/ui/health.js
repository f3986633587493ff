/**
 * Turns the health assessment from `/v1/cluster` into a headline. The server computes the assessment, so the dashboard
 * agrees with `balsa status`.
 */

/**
 * @typedef {object} Health
 * @property {'well' | 'risk' | 'down'} tone
 * @property {string} title
 * @property {string} detail
 * @property {string} [advice]
 * @property {Finding[]} [findings]
 */

/**
 * Returns the headline for a cluster.
 *
 * @param {Cluster} cluster
 * @returns {Health}
 */
export function healthOf({ leader, health, healthSummary, findings }) {
  return {
    tone: health === 'unavailable' ? 'down' : health === 'healthy' && findings.length === 0 ? 'well' : 'risk',
    title: leader !== null ? `${leader} is the leader` : health === 'unavailable' ? 'No leader' : 'Leader unknown',
    detail: healthSummary,
    findings,
  };
}
