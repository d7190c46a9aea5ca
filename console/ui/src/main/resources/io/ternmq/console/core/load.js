// Loads and refreshes the data that pages show.
import { onUnmounted, reactive, ref, watch } from '../lib/vue.js';
import { get, server, suspect } from './api.js';

const POLL_MS = 10000;
const PAGE_COUNT = 50;
const PAGE_BYTES_MAX = 4e6;

/**
 * Loads with `how(signal)`, and again whenever `key()` changes. The old data stays until the response arrives. With
 * `every`, it also refreshes at that interval in milliseconds while the page is visible; less often for large messages.
 * Such a refresh passes the data that it follows as a second argument. `every` may be a function. The third argument
 * is a function that shows a partial result.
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
      const previous = isQuiet && !state.problem ? state.data : null;
      const data = await how(mine.signal, previous, (partial) => running === mine && !previous && (state.data = partial));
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

/**
 * Loads one page of a search. The server examines only some messages for each request, so this continues until the page
 * is full. In between, `show` gets the matches so far, and `running` with the progress.
 */
export async function search(where, { limit = PAGE_COUNT, ...query }, signal, show) {
  const began = performance.now();
  const running = reactive({ isPaused: false, resume: null, unexamined: undefined, most: 0 });
  let found = { items: [], undecoded: 0, next: query.cursor };
  for (;;) {
    const page = await get(where, { ...query, cursor: found.next, limit: limit - found.items.length }, signal);
    found = { ...page, items: [...found.items, ...page.items], undecoded: found.undecoded + (page.undecoded ?? 0) };
    if (!found.next || found.items.length >= limit || bytesOf(found) >= PAGE_BYTES_MAX) return { ...found, searchMs: performance.now() - began };
    Object.assign(running, { unexamined: page.unexamined, most: Math.max(running.most, page.unexamined ?? 0) });
    show({ ...found, next: undefined, running });
    if (running.isPaused) await new Promise((resolve) => (running.resume = resolve));
  }
}

function bytesOf(one) {
  if (one.items) return one.items.reduce((sum, item) => sum + (item ? bytesOf(item) : 0), 0);
  const { bodyBytes = 0, truncated } = one.message || one;
  return truncated ? 0 : bodyBytes;
}

/** The factor for the refresh interval: 1, plus 5 for each megabyte of messages and for each second of a search. */
const patience = (data) => (data ? 1 + 5 * (Math.floor(bytesOf(data) / 1e6) + Math.floor((data.searchMs ?? 0) / 1000)) : 1);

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
