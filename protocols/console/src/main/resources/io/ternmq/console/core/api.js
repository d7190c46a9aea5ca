// The REST API: requests, problems, and whether the server can be reached at all.
import { reactive } from '../lib/vue.js';

const BASE = 'api/v1/';
const RETRY_MS = 2000;

/**
 * What pages need to know about the connection. `epoch` grows when the server is back: then everything is loaded anew. `missing` names the
 * shards of a cluster whose part an answer lacked.
 */
export const server = reactive({ isLost: false, needsToken: false, epoch: 0, missing: [] });

/** A path whose parts are escaped: path`topics/${topic}/messages`. */
export function path(texts, ...parts) {
  return texts.reduce((all, text, i) => all + encodeURIComponent(parts[i - 1]) + text);
}

/** An answer that is no success, as RFC 9457 has it. */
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

export async function request(method, where, { query, body, json, signal } = {}) {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query || {})) {
    if (value !== undefined && value !== null && value !== '') parameters.set(name, value);
  }
  const url = BASE + where + (String(parameters) && '?' + parameters);
  const options = { method, signal, headers: { Accept: 'application/json' } };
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
    lost(); // a proxy answers for a server that is gone
  }
  if (response.status === 401) server.needsToken = true;
  const isJson = /json/.test(response.headers.get('Content-Type') || '');
  const answer = isJson ? await response.json() : { detail: await response.text() };
  if (!response.ok) throw new Problem(response.status, answer);
  if (answer.missing) server.missing = answer.missing;
  else if (where === 'attention') server.missing = []; // which is asked again and again
  return answer;
}

export const get = (where, query, signal) => request('GET', where, { query, signal });
export const post = (where, body, query) => request('POST', where, { body, query });
/** Posts JSON that a user wrote, unparsed: parsing would change its numbers. */
export const postText = (where, json) => request('POST', where, { json });
export const put = (where, body) => request('PUT', where, { body });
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

/** Whether the server came back with another console; nothing that somebody writes is thrown away for it. */
async function isOutdated() {
  const folder = new URL('..', import.meta.url).pathname.split('/').at(-2);
  const page = await (await fetch('./')).text();
  return !page.includes(folder) && !document.querySelector('dialog[open]');
}

/** For who learns in another way that the server is gone. */
export function suspect() {
  if (!server.isLost && !retry) retry = setTimeout(lookAgain, 0);
}
