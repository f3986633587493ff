/** Lists the problems (findings) that the cluster's health check reports, most urgent first. */

import { el, fill, rows } from './dom.js';

/** Findings that currently affect requests, fault tolerance or security, most urgent first. */
const URGENT = ['data-missing', 'log-lost', 'no-leader', 'out-of-room', 'out-of-connections', 'certificate-expired', 'member-down', 'member-stuck', 'member-cut-off', 'member-slow', 'shared-node', 'two-voters', 'duplicate-server', 'authentication-off'];
/**
 * Low-priority findings. A finding that is in neither URGENT nor MINOR, for example from a server with a newer release, ranks
 * between the two lists.
 */
const MINOR = ['certificate-expires', 'member-behind', 'not-checked'];

/** Matches a command in single quotes, a command from a colon to the end of the sentence, or a flag. */
const CODE = /((?<=')balsa [^']+(?=')|(?<=: )balsa .+?(?=\.\s|\.?$)|(?<![\w-])--[a-z][a-z-]*)/;

export function findingList() {
  const node = el('ol', { class: 'findings', 'aria-label': 'Findings', hidden: true });
  return {
    node,
    /** @param {Finding[]} findings */
    update(findings) {
      const sorted = [...findings].sort((one, other) => rank(one) - rank(other));
      rows(node, sorted, (finding) => keyOf(finding, sorted), row);
      node.hidden = findings.length === 0;
    },
  };
}

/** @param {Finding} finding */
function rank({ name }) {
  return URGENT.includes(name) ? URGENT.indexOf(name) : URGENT.length + 1 + MINOR.indexOf(name);
}

/**
 * Returns a key that identifies a finding across updates. The finding's text is unsuitable as a key, because the text may contain
 * a duration that changes.
 *
 * @param {Finding} finding
 * @param {Finding[]} all
 */
function keyOf(finding, all) {
  const alike = all.filter(({ name, where }) => name === finding.name && where === finding.where);
  return `${finding.name} ${finding.where} ${alike.indexOf(finding)}`;
}

/**
 * @param {Finding} finding
 * @returns {import('./dom.js').Row<Finding>}
 */
function row({ name, where }) {
  const problem = el('span');
  const advice = el('p', { class: 'advice' });
  return {
    node: el('li', { class: URGENT.includes(name) && 'urgent' }, el('p', {}, el('strong', {}, `${where}: `), problem), advice),
    update({ what, mend }) {
      prose(problem, `${what}.`);
      prose(advice, mend);
    },
  };
}

/**
 * Shows a text with its commands and flags as code. Changes the element only if the text differs, which preserves the selection.
 *
 * @param {Element} element
 * @param {string} value
 */
function prose(element, value) {
  if (element.textContent !== value) {
    fill(element, ...value.split(CODE).map((part, i) => (i % 2 === 0 ? part : code(part))));
  }
}

/** @param {string} command */
function code(command) {
  return el('code', {}, ...command.split(/( )/).map((word) => (word === ' ' ? word : el('span', {}, word))));
}
