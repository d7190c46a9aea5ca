// The REST API: requests, problems, and whether the server can be reached at all.
import { reactive } from '../lib/vue.js';

const BASE = 'api/v1/';
const RETRY_MS = 2000;

/**
 * The connection state. `epoch` grows after a reconnect, which reloads all data. `missing` names the shards that did
 * not contribute to a response.
 */
export const server = reactive({ isLost: false, needsToken: false, epoch: 0, missing: [] });

/** A path whose parts are escaped: path`topics/${topic}/messages`. */
export function path(texts, ...parts) {
  return texts.reduce((all, text, i) => all + encodeURIComponent(parts[i - 1]) + text);
}

/** An error response (RFC 9457). */
export class Problem extends Error {
  constructor(status, body) {
    super(body.detail || body.title || 'HTTP ' + status);
    this.status = status;
    this.title = body.title;
    this.field = body.field;
    this.value = body.value;
    this.expected = body.expected;
  }
}

export async function request(method, where, { query, body, json, signal, headers } = {}) {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query || {})) {
    if (value !== undefined && value !== null && value !== '') parameters.set(name, value);
  }
  const url = BASE + where + (String(parameters) && '?' + parameters);
  const options = { method, signal, headers: { Accept: 'application/json', ...headers } };
  if (body !== undefined || json !== undefined) {
    options.headers['Content-Type'] = 'application/json';
    options.body = json ?? JSON.stringify(body);
  }
  let response;
  try {
    response = await fetch(url, options);
  } catch (failure) {
    if (failure.name !== 'AbortError') lost();
    throw failure;
  }
  if (response.status === 502 || response.status === 504) {
    lost(); // a proxy responded, but the server is down
  }
  if (response.status === 401) server.needsToken = true;
  const isJson = /json/.test(response.headers.get('Content-Type') || '');
  const answer = isJson ? await response.json() : { detail: await response.text() };
  if (!response.ok) throw new Problem(response.status, answer);
  if (answer.missing) server.missing = answer.missing;
  else if (where === 'problems') server.missing = []; // this path is polled on every page
  return answer;
}

export const get = (where, query, signal) => request('GET', where, { query, signal });
export const post = (where, body, query) => request('POST', where, { body, query });
/** Posts JSON that a user wrote, unparsed: parsing would change its numbers. */
export const postText = (where, json) => request('POST', where, { json });
/** With `isNew`, the server rejects a name that is in use instead of overwriting it. */
export const put = (where, body, { isNew } = {}) => request('PUT', where, { body, headers: isNew && { 'If-None-Match': '*' } });
export const del = (where, query) => request('DELETE', where, { query });

let retry = 0;
function lost() {
  server.isLost = true;
  if (!retry) retry = setTimeout(lookAgain, RETRY_MS);
}

async function lookAgain() {
  retry = 0;
  try {
    const response = await fetch('health/live', { cache: 'no-store' });
    if (!response.ok) return lost();
    if (!server.isLost) return undefined;
    if (await isOutdated()) location.reload();
    server.isLost = false;
    server.epoch++;
  } catch {
    lost();
  }
  return undefined;
}

/** Whether the server now has another version of the console. False while a dialog is open, to keep the user's input. */
async function isOutdated() {
  const folder = new URL('..', import.meta.url).pathname.split('/').at(-2);
  const page = await (await fetch('./')).text();
  return !page.includes(folder) && !document.querySelector('dialog[open]');
}

/** Checks at once whether the server is still reachable. */
export function suspect() {
  if (!server.isLost && !retry) retry = setTimeout(lookAgain, 0);
}
