// Where the reader is. All that a page shows is in the address, behind the #, so that a link shows the same to a colleague.
import { reactive } from '../lib/vue.js';

function read() {
  const [path, query = ''] = location.hash.replace(/^#\/?/, '').split('?');
  return {
    parts: path.split('/').filter(Boolean).map(decode),
    query: Object.fromEntries(new URLSearchParams(query)),
  };
}

function decode(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // somebody shortened the address by hand
  }
}

export const route = reactive(read());

addEventListener('hashchange', () => Object.assign(route, read()));

/** An address: to(['topics', 'orders'], { partition: 3 }). */
export function to(parts, query = {}) {
  const known = Object.entries(query).filter(([, value]) => value !== undefined && value !== null && value !== '');
  const text = String(new URLSearchParams(known));
  return '#/' + parts.map(encodeURIComponent).join('/') + (text ? '?' + text : '');
}

export function go(parts, query) {
  location.hash = to(parts, query);
}

/** Changes a part of what the address says of this page; what becomes empty goes away. */
export function change(query, { isStep = true } = {}) {
  const address = to(route.parts, { ...route.query, ...query });
  if (address === to(route.parts, route.query)) return;
  if (isStep) {
    location.hash = address;
  } else {
    history.replaceState(null, '', address);
    Object.assign(route, read());
  }
}
