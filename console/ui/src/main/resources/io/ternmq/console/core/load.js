// Loads and refreshes the data that pages show.
import { onUnmounted, reactive, ref, watch } from '../lib/vue.js';
import { get, server, suspect } from './api.js';

const POLL_MS = 10000;
const SEARCH_MS = 3000;
const ENOUGH_MATCHES = 20;

/**
 * Loads with `how(signal)`, and again whenever `key()` changes. The old data stays until the response arrives. With
 * `every`, it also refreshes at that interval in milliseconds while the page is visible; less often for large messages.
 * Such a refresh passes the data that it follows as a second argument. `every` may be a function.
 */
export function useLoaded(key, how, { every = 0 } = {}) {
  const state = reactive({ data: null, problem: null, isLoading: false, reload });
  let running = null;
  let timer = 0;
  let loadedKey;

  async function reload({ isQuiet = false } = {}) {
    clearTimeout(timer);
    if (running) running.abort();
    const mine = new AbortController();
    running = mine;
    const wantedKey = JSON.stringify(key());
    if (!isQuiet) state.isLoading = true;
    try {
      const data = await how(mine.signal, isQuiet && !state.problem ? state.data : null);
      if (running !== mine) return;
      loadedKey = wantedKey;
      state.data = data;
      state.problem = null;
    } catch (failure) {
      if (running !== mine || failure.name === 'AbortError') return;
      // The last known data helps during an outage, but not if it is of another search, or of something that is gone.
      if (wantedKey !== loadedKey || failure.status === 403 || failure.status === 404) state.data = null;
      if (!server.isLost) state.problem = failure;
    } finally {
      if (running === mine) {
        running = null;
        state.isLoading = false;
        plan();
      }
    }
  }

  function plan() {
    clearTimeout(timer);
    const everyMs = typeof every === 'function' ? every() : every;
    if (everyMs) timer = setTimeout(() => (document.hidden ? plan() : reload({ isQuiet: true })), everyMs * patience(state.data));
  }

  watch(key, (now, before) => {
    if (before === undefined || JSON.stringify(now) !== JSON.stringify(before)) reload();
  }, { immediate: true });
  watch(() => server.epoch, () => reload());
  onUnmounted(() => {
    clearTimeout(timer);
    if (running) running.abort();
    running = { abort() {} };
    every = 0;
  });
  return state;
}

/** Loads one page of a search. The server may return few matches and a cursor; it is then continued for a limited time. */
export async function search(where, query, signal) {
  const until = Date.now() + SEARCH_MS;
  const items = [];
  let undecoded = 0;
  let page = { next: query.cursor };
  do {
    page = await get(where, { ...query, cursor: page.next }, signal);
    items.push(...page.items);
    undecoded += page.undecoded ?? 0;
  } while (page.next && items.length < ENOUGH_MATCHES && Date.now() < until);
  return { ...page, items, undecoded, paused: Boolean(page.next) && items.length < ENOUGH_MATCHES };
}

function bytesOf(one) {
  const { bodyBytes = 0, truncated } = one.message || one;
  return truncated ? 0 : bodyBytes;
}

/** The factor for the refresh interval: 1, plus 5 for each megabyte of messages. */
function patience(data) {
  if (!data) return 1;
  const all = data.items ? data.items.reduce((sum, item) => sum + (item ? bytesOf(item) : 0), 0) : bytesOf(data);
  return 1 + Math.floor(all / 1e6) * 5;
}

/** The server's stats, updated every two seconds. */
export const stats = ref(null);

/** The server's list of problems, most severe first. The frame loads it for every page. */
export const problems = ref([]);

/** Keeps `stats` current. Returns a function that stops it and forgets the data. */
export function listen() {
  let stream = null;
  let timer = 0;
  let isStopped = false;

  function open() {
    clearTimeout(timer);
    if (stream || isStopped) return;
    stream = new EventSource('api/v1/events');
    stream.addEventListener('stats', (event) => {
      stats.value = JSON.parse(event.data);
    });
    stream.onerror = () => {
      suspect();
      if (stream.readyState !== EventSource.CLOSED) return; // it reconnects by itself
      stream = null;
      poll();
    };
  }

  /** The server streams to a limited number of browsers; the others poll. */
  async function poll() {
    const polled = await get('stats').catch(() => null); // the pages report failures
    if (isStopped) return;
    stats.value = polled || stats.value;
    timer = setTimeout(open, POLL_MS);
  }

  function close() {
    clearTimeout(timer);
    if (stream) stream.close();
    stream = null;
  }

  // A page in the browser's back-forward cache would keep one of the six connections to the server.
  addEventListener('pagehide', close);
  addEventListener('pageshow', open);
  const stopWatching = watch(() => server.epoch, open, { immediate: true });
  return () => {
    isStopped = true;
    stopWatching();
    removeEventListener('pagehide', close);
    removeEventListener('pageshow', open);
    close();
    stats.value = null;
    problems.value = [];
  };
}
