/** The table of servers, which shows each server's role, replication lag and disk usage. */

import { el, fill, rows, text } from './dom.js';
import { bytes, duration, number } from './format.js';

/** @typedef {{ member: Member, report: ServerReport | null, reason: string | null, lag: number | null, isOwn: boolean }} Line */

const HEADS = ['Server', 'Role', 'Replication lag', 'Data size', 'Space left', 'Uptime', 'Version'];

export function serverTable() {
  const body = el('tbody');
  const node = el('table', { class: 'servers' }, el('thead', {}, el('tr', {}, ...HEADS.map((head) => el('th', { scope: 'col' }, head)))), body);
  return {
    node,
    /**
     * @param {Cluster} cluster
     * @param {Servers} servers
     * @param {string} own
     */
    update(cluster, servers, own) {
      const leader = servers.servers.find((server) => server.status.role === 'leader');
      const lines = cluster.members.map((member) => ({
        member,
        report: servers.servers.find((server) => server.status.id === member.id) ?? null,
        reason: servers.unreachable.find((server) => server.node === member.id)?.reason ?? null,
        lag: member.health === 'cut-off' ? null : leader?.followers.find((follower) => follower.id === member.id)?.lag ?? null,
        isOwn: member.id === own,
      }));
      rows(body, lines, (line) => line.member.id, serverRow);
    },
  };
}

/** @returns {import('./dom.js').Row<Line>} */
function serverRow() {
  const name = el('th', { scope: 'row' });
  const cells = HEADS.slice(1).map((head) => el('td', { 'data-head': head }));
  const node = el('tr', {}, name, ...cells);
  return {
    node,
    update(line) {
      const { member, report } = line;
      node.className = report?.status.role === 'leader' && member.health === 'up' ? 'leads' : report && member.health === 'up' ? '' : 'away';
      nameServer(name, line);
      const told = report ? figures(report, line.lag) : ['', '', '', '', ''];
      [stateOf(line), ...told].forEach((value, i) => text(/** @type {Element} */ (cells[i]), value));
    },
  };
}

/**
 * @param {Element} cell
 * @param {Line} line
 */
function nameServer(cell, { member, isOwn }) {
  const url = !isOwn && member.httpUrl ? `${member.httpUrl.replace(/\/$/, '')}/ui/` : null;
  const shown = `${member.id}|${url}`;
  if (cell.getAttribute('data-shown') !== shown) {
    cell.setAttribute('data-shown', shown);
    const link = url?.match(/^https?:/) ? el('a', { href: url, rel: 'noopener noreferrer', title: `Open the dashboard of ${member.id}` }, member.id) : member.id;
    fill(cell, link, isOwn && el('span', { class: 'note' }, ' (this server)'));
  }
}

/** @param {Line} line */
function stateOf({ member, report, reason }) {
  if (member.health === 'stuck') {
    return 'stuck';
  }
  if (member.health === 'cut-off') {
    return 'disconnected from the leader';
  }
  if (member.health === 'slow') {
    return report ? `${roleOf(member, report)}, slow` : 'slow';
  }
  return report ? roleOf(member, report) : `unreachable: ${reason}`;
}

/**
 * @param {Member} member
 * @param {ServerReport} report
 */
function roleOf(member, { status }) {
  if (member.health === 'behind') {
    return 'catching up';
  }
  if (member.role === 'learner') {
    return 'learner (non-voting)';
  }
  return status.role;
}

/**
 * @param {ServerReport} report
 * @param {number | null} lag
 */
function figures({ status, roomBytes, quotaFreeBytes }, lag) {
  return [
    status.role === 'leader' ? '' : lag === null ? 'unknown' : lag === 0 ? 'up to date' : `${number(lag)} entries`,
    bytes(status.logBytes + status.stateBytes),
    quotaFreeBytes < roomBytes ? `${bytes(quotaFreeBytes)} of quota` : `${bytes(roomBytes)} on disk`,
    duration(status.uptimeSeconds * 1000),
    status.version,
  ];
}
