/** Shows the cluster's name in the header and in the browser tab, and its UUID in the footer, so that clusters can be told apart. */

import { get } from './api.js';
import { text } from './dom.js';

let clusterName = '';
let subject = '';

/** @param {string} current the title of the current view */
export function setTitle(current) {
  subject = current;
  document.title = [subject, clusterName, 'Balsa'].filter(Boolean).join(' · ');
}

export async function showClusterName() {
  const version = /** @type {Promise<{ clusterId: string, clusterUuid?: string | null }>} */ (get('version'));
  const { clusterId, clusterUuid } = await version.catch(() => ({ clusterId: clusterName, clusterUuid: null }));
  clusterName = clusterId;
  text(/** @type {Element} */ (document.getElementById('cluster-name')), clusterName && `cluster: ${clusterName}`);
  text(/** @type {Element} */ (document.getElementById('cluster-uuid')), clusterUuid ? `Cluster UUID: ${clusterUuid}` : '');
  setTitle(subject);
}
