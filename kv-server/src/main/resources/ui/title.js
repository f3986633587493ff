/** Shows the cluster's name in the header and in the browser tab, so that several clusters can be told apart. */

import { get } from './api.js';
import { text } from './dom.js';

let clusterName = '';
let subject = '';

/** @param {string} current what the page shows */
export function setTitle(current) {
  subject = current;
  document.title = [subject, clusterName, 'Balsa'].filter(Boolean).join(' · ');
}

export async function showClusterName() {
  const { clusterId } = await /** @type {Promise<{ clusterId: string }>} */ (get('version')).catch(() => ({ clusterId: clusterName }));
  clusterName = clusterId;
  text(/** @type {Element} */ (document.getElementById('cluster-name')), clusterName && `cluster: ${clusterName}`);
  setTitle(subject);
}
