/** HTTP client for the API. It sends requests only to the server that served this page. */

import { parse, percentEncode } from './binary.js';
import { isWellFormed, token } from './token.js';

const BASE = new URL('../', document.baseURI);
const SILENCE_MILLIS_MAX = 15_000;

/** @type {string | null} the UUID of the cluster for which the view was built, `none`, or null if a proxy drops the header */
let expectedCluster = null;

/**
 * Binds all further writes and reads of replicated data to one cluster. Revisions and leases mean nothing in any other.
 *
 * @param {string | null} cluster
 */
export function expectCluster(cluster) {
  expectedCluster = cluster;
}

/** @returns {Record<string, string>} */
function clusterHeader() {
  return expectedCluster === null ? {} : { 'Raft-Cluster': expectedCluster };
}

/** Returns the headers that restrict a read or watch to the cluster that a write would name. */
export function readHeaders() {
  // A view that was built before its server knew a cluster cannot write, and is rebuilt as soon as the server knows one.
  return expectedCluster === 'none' ? {} : clusterHeader();
}

/** An error response from the server, or from a proxy. */
export class Refused extends Error {
  /**
   * @param {number} status
   * @param {Partial<ProblemBody> & { modRevision?: number }} body
   */
  constructor(status, body) {
    const isReplaced = body.code === 'wrong_cluster' && !body.retryable;
    super(isReplaced ? 'this server now belongs to another cluster' : body.detail ?? `the server returned status ${status}`);
    this.status = status;
    this.code = body.code ?? 'unknown';
    /**
     * Whether a write may have been applied despite the error. Only the server can rule that out, and a proxy cannot. Nor can a
     * server that is busy or has no leader, because it may have rejected a copy that the browser has resent.
     */
    this.isUnknown = body.outcome !== 'not_applied' || status === 429 || status >= 500;
    /** Whether the request itself is at fault, rather than a server that is busy, unavailable or in another cluster. */
    this.isFinal = status < 500 && status !== 421 && status !== 429;
  }
}

/** A network failure, a timeout or an unreadable response, as opposed to an error response. */
export class Silent extends Error {}

/** @typedef {Record<string, string | number | true | null | undefined>} Parameters */

/**
 * Builds a query string. URLSearchParams is unsuitable: it encodes a space as a plus sign, and the server rejects an unescaped
 * plus sign in a key as ambiguous.
 *
 * @param {Parameters} parameters
 */
export function query(parameters) {
  return Object.entries(parameters)
    .filter(([, value]) => value !== null && value !== undefined)
    .map(([name, value]) => (value === true ? name : `${name}=${percentEncode(String(value))}`))
    .join('&');
}

/**
 * @param {string} path relative to the server's base URL, such as `v1/kv`
 * @param {Parameters} parameters
 * @param {RequestInit} request
 */
export async function send(path, parameters, request) {
  const headers = new Headers(request.headers);
  const own = token();
  if (own && isWellFormed(own)) {
    headers.set('Authorization', `Bearer ${own}`);
  }
  const asked = query(parameters);
  let response;
  try {
    response = await fetch(new URL(asked ? `${path}?${asked}` : path, BASE), { ...request, headers, redirect: 'error', cache: 'no-store' });
  } catch (failure) {
    throw request.signal?.aborted && request.signal.reason?.name !== 'TimeoutError' ? failure : new Silent('the server is not responding');
  }
  if (response.status === 401) {
    dispatchEvent(new Event('stranger')); // The token was revoked, or authentication has been enabled.
  }
  if (!response.ok) {
    throw new Refused(response.status, await response.json().catch(() => null) ?? {});
  }
  return response;
}

/**
 * @template T
 * @param {string} path
 * @param {Parameters} [parameters]
 * @param {Record<string, string>} [headers]
 * @returns {Promise<T>}
 */
export async function get(path, parameters = {}, headers = {}) {
  return bodyOf(await send(path, parameters, { headers, signal: AbortSignal.timeout(SILENCE_MILLIS_MAX) }));
}

/**
 * Reads replicated data from the expected cluster.
 *
 * @template T
 * @param {string} path
 * @param {Parameters} [parameters]
 * @returns {Promise<T>}
 */
export function getData(path, parameters = {}) {
  return get(path, parameters, readHeaders());
}

/** @typedef {{ access: Access, cluster: string | null }} Session the user's permissions, and the UUID of the cluster */

/** @returns {Promise<Session>} */
export async function getSession() {
  const response = await send('v1/access', {}, { signal: AbortSignal.timeout(SILENCE_MILLIS_MAX) });
  return { access: await bodyOf(response), cluster: response.headers.get('Raft-Cluster') };
}

/** @param {Response} response */
async function bodyOf(response) {
  const body = await response.text().catch(() => {
    throw new Silent('the server is not responding');
  });
  try {
    return parse(body);
  } catch {
    throw new Silent('the response is not from a Balsa server');
  }
}

/**
 * Writes a key. Sends a POST with the real method as a parameter, because a proxy may retry a PUT or DELETE.
 *
 * @param {'PUT' | 'DELETE'} method
 * @param {Parameters} parameters
 * @param {Record<string, string>} headers
 * @param {BodyInit} [body]
 */
export function write(method, parameters, headers, body) {
  return post('v1/kv', { ...parameters, method }, headers, body);
}

/**
 * Sends a write. The server that served this page forwards it to the leader.
 *
 * @param {string} path
 * @param {Parameters} parameters
 * @param {Record<string, string>} [headers]
 * @param {BodyInit} [body]
 * @returns {Promise<any>}
 */
export async function post(path, parameters, headers, body) {
  const signal = AbortSignal.timeout(SILENCE_MILLIS_MAX);
  // A browser resends even a POST if a reused connection breaks. Without this key, the write would conflict with itself.
  const id = crypto.getRandomValues(new Uint32Array(4)).join('-');
  // Another site cannot send this content type without a CORS preflight, so the server accepts the request as same-origin even if
  // a proxy changes the Host header.
  const request = { method: 'POST', headers: { ...headers, ...clusterHeader(), 'Idempotency-Key': id, 'Content-Type': 'application/octet-stream' }, body: body ?? null, signal };
  return bodyOf(await send(path, { ...parameters, forward: true }, request));
}
