/** Turns the health verdict of `/v1/cluster` into a headline. The server computes it, so it is the same as in `balsa status`. */

/**
 * @typedef {object} Health
 * @property {'well' | 'risk' | 'down'} tone
 * @property {string} title
 * @property {string} detail
 * @property {string} [advice]
 * @property {Finding[]} [findings]
 */

/**
 * Behind a load balancer, the response may come from an earlier release that has no verdict.
 *
 * @param {Cluster} cluster
 * @returns {Health}
 */
export function healthOf({ leader, health, healthSummary = 'This server does not report the health of the cluster.', findings = [] }) {
  return {
    tone: health === 'unavailable' ? 'down' : health === 'healthy' && findings.length === 0 ? 'well' : 'risk',
    title: leader !== null ? `${leader} is the leader` : health === 'unavailable' ? 'No leader' : 'Leader unknown',
    detail: healthSummary,
    findings,
  };
}
