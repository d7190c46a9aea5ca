// The current route. All page state is in the URL fragment, so that links can be shared.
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
    return text; // the URL was edited by hand
  }
}

export const route = reactive(read());

addEventListener('hashchange', () => Object.assign(route, read()));

/** Builds a URL: to(['topics', 'orders'], { partition: 3 }). */
export function to(parts, query = {}) {
  const known = Object.entries(query).filter(([, value]) => value !== undefined && value !== null && value !== '');
  const text = String(new URLSearchParams(known));
  return '#/' + parts.map(encodeURIComponent).join('/') + (text ? '?' + text : '');
}

/** The route changes at once, so that the page that is left loads nothing more. */
export function go(parts, query) {
  location.hash = to(parts, query);
  Object.assign(route, read());
}

/** Updates query parameters of the current page; empty values are removed. */
export function change(query, { isStep = true } = {}) {
  const address = to(route.parts, { ...route.query, ...query });
  if (address === to(route.parts, route.query)) return;
  if (isStep) location.hash = address;
  else history.replaceState(null, '', address);
  Object.assign(route, read());
}
