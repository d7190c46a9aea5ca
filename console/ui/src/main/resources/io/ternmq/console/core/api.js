// The REST API: requests, problems, and whether the server can be reached at all.
import { reactive } from '../lib/vue.js';
import { t } from './text.js';

const BASE = 'api/v1/';
const RETRY_MS = 2000;

/**
 * The connection state. `epoch` grows after a reconnect or a change, which reloads all data. `missing` names the shards
 * that did not contribute to a response.
 */
export const server = reactive({ isLost: false, needsToken: false, epoch: 0, missing: [] });

/** Reloads everything that the page shows. */
export const refresh = () => void server.epoch++;

/** A path whose parts are escaped: path`topics/${topic}/messages`. */
export function path(texts, ...parts) {
  const dots = parts.find((part) => part === '.' || part === '..'); // the browser would request another path
  if (dots) throw new Error(t('“{name}” cannot be used as a name.', { name: dots }));
  return texts.reduce((all, text, i) => all + encodeURIComponent(parts[i - 1]) + text);
}

/** An error response (RFC 9457). The status is 0 if no response has arrived. */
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

export function urlOf(where, query = {}) {
  const parameters = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== undefined && value !== null && value !== ''));
  return BASE + where + (String(parameters) && '?' + parameters);
}

/** With `isProbe`, only an error's body is read. */
export async function request(method, where, { query, body, json, signal, headers, isProbe } = {}) {
  const options = { method, signal, headers: { Accept: 'application/json', ...headers } };
  if (body !== undefined || json !== undefined) {
    options.headers['Content-Type'] = 'application/json';
    options.body = json ?? JSON.stringify(body);
  }
  let response;
  let text;
  try {
    response = await fetch(urlOf(where, query), options);
    if (isProbe && response.ok) return response.body.cancel();
    text = await response.text();
  } catch (failure) {
    if (failure.name === 'AbortError') throw failure;
    lost();
    throw new Problem(0, { title: method === 'GET' ? undefined : 'The request may or may not have taken effect', detail: t('The server has not responded.') });
  }
  if (response.status === 502 || response.status === 504) {
    lost(); // a proxy responded, but the server is down
  }
  if (response.status === 401) server.needsToken = true;
  const isJson = /json/.test(response.headers.get('Content-Type') || '');
  const answer = isJson ? JSON.parse(text) : { detail: text };
  if (!response.ok) throw new Problem(response.status, answer);
  if (answer.missing) server.missing = answer.missing;
  else if (where === 'problems') server.missing = []; // this path is polled on every page
  return answer;
}

export const get = (where, query, signal) => request('GET', where, { query, signal });
export const post = (where, body, query) => request('POST', where, { body, query });
/** Posts JSON that a user wrote, unparsed: parsing would change its numbers. */
export const postText = (where, json, query) => request('POST', where, { json, query });
/** The server rejects a name that is in use if `isNew` is true, and one that is not in use if it is false. */
export const put = (where, body, { isNew } = {}) => request('PUT', where, { body, headers: isNew !== undefined && { [isNew ? 'If-None-Match' : 'If-Match']: '*' } });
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
    refresh();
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
