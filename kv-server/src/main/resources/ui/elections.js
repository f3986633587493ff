/** A timeline of elections, newest first: each leader, how long it led, and why it was replaced. */

import { Refused, Silent, get } from './api.js';
import { el, fill, rows, text } from './dom.js';
import { duration, list, millis, number, time } from './format.js';
import { currentText } from './live.js';

const STEPS = [8, 100, 1000];

/** @typedef {{ election: Election, ledMillis: number | null, isNow: boolean, isPreVote: boolean }} Item */

/** @param {import('./live.js').Live} live */
export function electionList(live) {
  const items = el('ol', { class: 'timeline' });
  const missing = el('p', { class: 'note' });
  const more = el('button', { type: 'button', class: 'quiet', hidden: true, onclick: () => {
    step = Math.min(step + 1, STEPS.length - 1);
    void live.run(load);
  } }, 'Show earlier elections');
  let step = 0;
  /** @type {Cluster | undefined} */
  let now;
  /** @type {Election[]} */
  let elections = [];

  async function load() {
    const limit = STEPS[step] ?? 1000;
    /** @type {{ elections: Election[], unreachable: Unreachable[] }} */
    const answer = await get('v1/cluster/elections', { limit });
    elections = answer.elections;
    more.hidden = answer.elections.length < limit || step === STEPS.length - 1;
    const silent = answer.unreachable.map((server) => server.node);
    text(missing, [
      more.hidden && answer.elections.length >= limit && `Showing the latest ${number(limit)} elections.`,
      silent.length > 0 && `This history may be incomplete because ${list(silent)} did not respond.`,
    ].filter(Boolean).join(' '));
    update(/** @type {Cluster} */ (now));
  }

  /** @param {Cluster} cluster the current state, which determines whether the latest winner is still the leader */
  function update(cluster) {
    now = cluster;
    rows(items, withTimes(elections, cluster), (item) => String(item.election.term), electionItem);
  }

  /** Skips elections without a winner, such as failed pre-votes. */
  const latest = () => elections.find((election) => election.leader !== null);
  return { node: el('div', {}, items, missing, more), load, update, latest };
}

/**
 * Computes how long each election's winner remained the leader. That period ends with the leader's last message before the next
 * election, or at the current time if it is still the leader.
 *
 * @param {Election[]} elections sorted newest first
 * @param {Cluster} cluster
 * @returns {Item[]}
 */
function withTimes(elections, cluster) {
  /** @type {number | null} */
  let until = cluster.leader === null ? null : Date.now();
  return elections.map((election) => {
    if (election.leader === null && election.term > cluster.term) {
      return { election, ledMillis: null, isNow: false, isPreVote: true }; // A pre-vote starts no term and deposes no leader.
    }
    const wasMissed = election.leader !== null && election.durationMillis === null;
    const ledMillis = election.leader && !wasMissed && until !== null ? until - Date.parse(election.at) - (election.durationMillis ?? 0) : null;
    // Sets the end of the previous leader's period, for the next (older) item. That time is unknown if no reachable server saw
    // this election, or if a server's startup triggered the election.
    until = wasMissed || election.trigger === 'started' ? null : Date.parse(election.at) - Math.max(0, (election.leaderlessMillis ?? 0) - (election.durationMillis ?? 0));
    return { election, ledMillis, isPreVote: false, isNow: election.term === cluster.term && election.leader !== null && election.leader === cluster.leader };
  });
}

/** @param {Item} first */
function electionItem(first) {
  const { term } = first.election;
  const when = el('time');
  const who = el('strong');
  const led = el('span', { class: 'led' });
  const gap = el('span', { class: 'gap' });
  const story = el('p');
  const votes = el('div', { class: 'votes' });
  const details = el('details', { ontoggle: () => details.open && void showVotes(votes, term) }, el('summary', {}, 'Votes', el('span', { class: 'unseen' }, ` in term ${term}`)), votes);
  const node = el('li', {}, el('div', { class: 'moment' }, when, who, led, gap), story, details);
  return {
    node,
    /** @param {Item} item */
    update({ election, ledMillis, isNow, isPreVote }) {
      node.classList.toggle('current', isNow);
      when.dateTime = election.at;
      when.title = election.at;
      text(when, time(new Date(election.at)));
      text(who, election.leader ?? (isPreVote ? 'Pre-vote only' : 'No winner'));
      if (isNow) {
        currentText(led, 'current leader', 'last known leader');
      } else {
        text(led, isPreVote ? 'no new term has started' : ledMillis === null ? '' : `leader for ${duration(ledMillis)}`);
      }
      text(gap, election.leaderlessMillis === null ? '' : `${millis(election.leaderlessMillis)} without a leader`);
      text(story, election.leaderlessMillis === null ? election.explanation : election.explanation.replace(/; \d+ ms without a leader\.$/, '.'));
    },
  };
}

/**
 * @param {Element} into
 * @param {number} term
 */
async function showVotes(into, term) {
  try {
    /** @type {ElectionParts} */
    const parts = await get(`v1/cluster/elections/${term}`);
    const votes = parts.nodes.flatMap(({ node, votes: seen }) => seen.map((vote) => ({ vote, isOwn: vote.voter === node })));
    // If two servers report the same vote, the voter's own record takes precedence.
    const told = new Map(votes.sort((a, b) => Number(a.isOwn) - Number(b.isOwn)).map(({ vote }) => [`${vote.candidate} ${vote.voter} ${vote.preVote}`, vote]));
    fill(into, told.size === 0
      ? el('p', {}, 'No votes were recorded for this election.')
      : el('ul', {}, ...[...told.values()].sort(byTurn).map((vote) => el('li', {}, sentence(vote)))));
  } catch (failure) {
    if (!(failure instanceof Refused || failure instanceof Silent)) {
      throw failure;
    }
    fill(into, el('p', { role: 'alert' }, `Could not load the votes: ${failure.message}.`));
  }
}

/**
 * Sorts pre-votes before votes, because the pre-vote phase of an election comes first.
 *
 * @param {Vote} a
 * @param {Vote} b
 */
function byTurn(a, b) {
  return Number(b.preVote) - Number(a.preVote) || a.candidate.localeCompare(b.candidate) || a.voter.localeCompare(b.voter);
}

/** @param {Vote} vote */
function sentence({ voter, candidate, preVote, granted, reason }) {
  const whom = voter === candidate ? 'itself' : candidate;
  if (granted) {
    return preVote ? `Pre-vote: ${voter} would vote for ${whom}` : `${voter} voted for ${whom}`;
  }
  return `${preVote ? 'Pre-vote' : 'Vote'} request from ${candidate}: ${voter} ${reason}`;
}
