/** The Cluster view: the leader, cluster health, server states, operation rates and election history. */

import { Silent, get } from './api.js';
import { curve } from './curve.js';
import { el, fill, text } from './dom.js';
import { electionList } from './elections.js';
import { findingList } from './findings.js';
import { duration, number, time } from './format.js';
import { healthOf } from './health.js';
import { OperationHistory } from './operations.js';
import { serverTable } from './servers.js';
import { setTitle } from './title.js';

/**
 * How often the election history is reloaded while the term is unchanged. Reloading is needed because details of an election can
 * arrive late, for example from a server that was down.
 */
const ELECTIONS_EVERY_MILLIS = 10_000;

/** Kept at module level, so that the recorded operation rates survive a switch to another view. */
const history = new OperationHistory();

/**
 * @param {import('./live.js').Live} live
 * @param {Access} access
 */
export function clusterView(live, access) {
  return access.cluster === null ? leaderAlone(live) : wholeCluster(live);
}

/**
 * Shows only the leader, for users without permission to view cluster details.
 *
 * @param {import('./live.js').Live} live
 */
function leaderAlone(live) {
  const headline = headlineOf('');
  fill(live.root, headline.node);
  live.start(async () => {
    /** @type {Status} */
    const { leader, term } = await get('v1/status');
    headline.update({
      tone: leader ? 'risk' : 'down',
      title: leader ? `${leader} is the leader` : 'No leader',
      detail: 'Health could not be checked. You do not have permission to view cluster details.',
      advice: 'Ask an operator for a role with the “view” cluster permission.',
    }, `term ${term}`);
  }, headline.outdated);
}

/** @param {import('./live.js').Live} live */
function wholeCluster(live) {
  const headline = headlineOf('Use the links in the table to open the dashboard of another server.');
  const servers = serverTable();
  const operations = operationFigures();
  const elections = electionList(live);
  fill(
    live.root,
    headline.node,
    section('Servers', el('div', { class: 'wide' }, servers.node)),
    section('Operations', operations.node),
    section('Elections', elections.node),
  );
  let electionsTerm = -1;
  let electionsAt = 0;

  async function load() {
    /** @type {[Cluster, Servers, Status]} */
    const [cluster, reports, status] = await Promise.all([get('v1/cluster'), get('v1/cluster/servers'), get('v1/status')]);
    const now = performance.now();
    history.add(reports.servers, now);
    servers.update(cluster, reports, status.id);
    operations.update();
    elections.update(cluster);
    const health = healthOf(cluster);
    headline.update(health, sinceWhen(cluster));
    if (cluster.term !== electionsTerm || now - electionsAt > ELECTIONS_EVERY_MILLIS) {
      await elections.load();
      electionsTerm = cluster.term;
      electionsAt = now;
      headline.update(health, sinceWhen(cluster));
    }
  }

  /** @param {Cluster} cluster */
  function sinceWhen(cluster) {
    const current = elections.latest();
    if (cluster.leader === null || current?.term !== cluster.term || current.leader !== cluster.leader || current.durationMillis === null) {
      return `term ${cluster.term}`;
    }
    const since = new Date(Date.parse(current.at) + current.durationMillis);
    return `since ${time(since)} (${duration(Date.now() - since.getTime())} ago), in term ${cluster.term}`;
  }

  live.start(load, headline.outdated);
}

/**
 * @param {string} title
 * @param {Node} content
 */
function section(title, content) {
  const id = `section-${title.toLowerCase()}`;
  return el('section', { 'aria-labelledby': id }, el('h2', { id }, title), content);
}

/** @param {string} adviceOnFailure */
function headlineOf(adviceOnFailure) {
  const title = el('h1', { 'aria-live': 'polite' }, 'Loading cluster status…');
  const since = el('p', { class: 'since' });
  const detail = el('p', { class: 'detail', 'aria-live': 'polite' });
  const advice = el('p', { class: 'advice' });
  const findings = findingList();
  const node = el('div', { class: 'headline' }, title, since, detail, advice, findings.node);
  return {
    node,
    /**
     * @param {import('./health.js').Health} health
     * @param {string} when
     */
    update(health, when) {
      node.dataset.tone = health.tone;
      setTitle(health.title);
      text(title, health.title);
      text(since, when);
      text(detail, health.detail);
      text(advice, health.advice ?? '');
      findings.update(health.findings ?? []);
    },
    /** @param {Error | null} failure null if polling has only paused */
    outdated(failure) {
      setTitle(failure instanceof Silent ? 'No response' : 'Cluster');
      if (failure) {
        node.dataset.tone = 'down';
        text(title, failure instanceof Silent ? 'This server is not responding' : 'Cluster status unknown');
        text(since, '');
        text(detail, '');
        text(advice, adviceOnFailure);
        findings.update([]);
      }
    },
  };
}

function operationFigures() {
  const parts = /** @type {const} */ ([['writes', 'Writes'], ['reads', 'Reads']]).map(([kind, name]) => {
    const rate = el('b', {}, '–');
    const half = el('dd');
    const most = el('dd');
    const line = curve(`${name} per second since this page was opened (up to five minutes)`);
    const node = el(
      'div', { class: 'figure' },
      el('div', {}, rate, ` ${name.toLowerCase()}/s`),
      el('dl', {}, el('div', {}, el('dt', { title: 'Median latency' }, 'p50'), half), el('div', {}, el('dt', { title: '99th percentile latency' }, 'p99'), most)),
      line.node,
    );
    return { node, update: () => {
      const figures = history.figures(kind);
      text(rate, figures ? number(figures.perSecond) : '–');
      text(half, figures?.half ?? '–');
      text(most, figures?.most ?? '–');
      line.update(history.rates(kind));
    } };
  });
  return { node: el('div', { class: 'figures' }, ...parts.map((part) => part.node)), update: () => parts.forEach((part) => part.update()) };
}
