// The frame around all pages: menu, search and server status.
import { createApp, defineComponent, h, nextTick, onUnmounted, ref, watch } from './lib/vue.js';
import { del, get, Problem, server } from './core/api.js';
import { listen, problems, stats, useLoaded } from './core/load.js';
import { route, to } from './core/route.js';
import { hasRole, seesAny, session } from './core/session.js';
import { language, number, serverText, setLanguage, t } from './core/text.js';
import { problemBox } from './parts/basics.js';
import { Dialog, dismiss, Notice, report } from './parts/dialog.js';
import { Login } from './parts/login.js';
import { withoutNotices } from './parts/problems.js';
import { Search } from './parts/search.js';
import { allowedPages, pageOf, shown } from './pages/all.js';

const SESSION_REFRESH_MS = 30000;

const BIRD = 'M1.500 11.500c4.200.2 6-3.600 10-5.600 2.300-1.100 4.800-.9 7-2.400-.7 3.600-3 5.800-5.800 7.100l4.300 3.400c-3-.4-5.500-.5-8.200-.1-2.800.4-5.300.2-7.300-2.400z';

const outage = () => server.isLost && h('div', { class: 'lost', role: 'alert' },
  t('The server is unreachable. This page shows the last known data and reconnects automatically.'));

/** Shows the sign-in form, or the frame. Each user gets a new frame, so nothing of the previous user remains. */
const App = defineComponent(() => {
  const login = useLoaded(() => 0, async (signal) => {
    session.value = await get('login', {}, signal);
    server.needsToken = !session.value.mayAsk;
  }, { every: SESSION_REFRESH_MS });
  return () => {
    if (server.needsToken) return [outage(), h(Login)];
    if (!session.value) return [outage(), h('main', { class: 'login' }, problemBox(login.problem, login.reload))];
    return h(Frame, { key: session.value.name + ' ' + session.value.role });
  };
});

const Frame = defineComponent(() => {
  const isReader = hasRole('reader');
  const identity = useLoaded(() => 0, (signal) => (isReader ? get('server', {}, signal) : null));
  // Loaded apart from the counts, whose requests may fail because of a problem.
  const listed = useLoaded(() => 0, async (signal) => {
    if (!seesAny()) return null;
    problems.value = (await get('problems', {}, signal)).items;
    return {};
  }, { every: 5000 });
  const counts = useLoaded(() => 0, async (signal) => {
    if (!seesAny()) return null;
    const [alerts, dead] = await Promise.all([isReader ? get('alerts', {}, signal) : { items: [] }, get('dead-letters', {}, signal)]);
    return { alerts: alerts.items.filter((alert) => !alert.silenced).length, deadLettersLeft: dead.items.reduce((sum, { left }) => sum + left, 0) };
  }, { every: 5000 });
  const theme = ref(document.documentElement.dataset.theme);
  if (isReader) onUnmounted(listen());
  onUnmounted(dismiss);

  watch(() => route.parts.join('/'), async () => {
    await nextTick();
    window.scrollTo(0, 0);
    const title = document.querySelector('h1');
    if (title) title.focus({ preventScroll: true }); // so that a screen reader announces the page
  });
  watch(() => [route.parts.join('/'), language.value], () => {
    const page = pageOf(route.parts);
    document.title = [...route.parts.slice(1), t(page.title), 'TernMQ'].filter(Boolean).join(' · ');
  }, { immediate: true });

  function switchTheme() {
    theme.value = theme.value === 'dark' ? 'light' : 'dark';
    localStorage.setItem('tern-theme', theme.value);
    dispatchEvent(new Event('tern-theme'));
  }

  async function signOut() {
    await del('login');
    server.needsToken = true;
  }

  function top() {
    const count = withoutNotices(problems.value).length;
    const isBad = Boolean(listed.problem) || problems.value.some(({ severity }) => severity === 'critical');
    const known = count === 0 ? t('No problems') : t('{n} problem{n:s}', { n: count });
    const health = listed.problem ? serverText(listed.problem.title) || t('Request failed') : known;
    return h('header', { class: 'top' }, [
      h('a', { class: 'brand', href: '#/', 'aria-label': 'TernMQ' }, [
        h('svg', { width: 20, height: 20, viewBox: '0 0 20 20', 'aria-hidden': 'true' }, h('path', { d: BIRD, fill: 'currentColor' })),
        h('span', 'TernMQ'),
      ]),
      h(Search),
      h('div', { class: 'state' }, [
        (listed.data || listed.problem) && h('a', { href: '#/', class: 'muted', 'aria-label': health }, [
          h('i', { class: ['dot', { warn: count > 0, bad: isBad }] }),
          h('span', { class: 'wide' }, health),
        ]),
        identity.data && h('span', { class: 'wide', title: 'TernMQ ' + identity.data.version }, identity.data.broker + ' · ' + identity.data.address),
        session.value.name && (session.value.hasUsers || session.value.needsToken)
          && h('button', { type: 'button', onClick: signOut, title: session.value.name }, t('Sign out')),
        h('button', { type: 'button', lang: language.value === 'zh' ? 'en' : 'zh-CN', onClick: () => setLanguage(language.value === 'zh' ? 'en' : 'zh') },
          language.value === 'zh' ? 'English' : '中文'),
        h('button', { type: 'button', onClick: switchTheme, 'aria-label': theme.value === 'dark' ? t('Light theme') : t('Dark theme') },
          h('span', { 'aria-hidden': 'true' }, theme.value === 'dark' ? '☀' : '☾')),
      ]),
    ]);
  }

  function menu() {
    const current = pageOf(route.parts);
    return h('nav', { class: 'menu', 'aria-label': t('Menu') }, h('div', allowedPages().filter((page) => page.isListed !== false).map((page) => [
      page.isApart && h('hr'),
      h('a', { href: to(page.path), 'aria-current': page === current ? 'page' : undefined }, [
        h('span', t(page.title)),
        badge(page),
      ]),
    ])));
  }

  function badge(page) {
    const figures = { ...stats.value, ...counts.data };
    const count = page.count ? page.count(figures) : 0;
    return count > 0 ? h('span', { class: ['count', { bad: page.isBad }], title: t(page.counted, { n: count }) }, number(count)) : null;
  }

  return () => {
    const gap = server.missing.length > 0 && h('div', { class: 'lost', role: 'alert' },
      t('Unreachable shards: {names}. Their messages and metrics are missing from this page.', { names: server.missing.join(', ') }));
    return [
      h('a', { class: 'skip', href: '#main', onClick: skip }, t('Skip to content')),
      top(),
      menu(),
      h('main', { id: 'main', tabindex: -1 }, [outage(), gap, route.parts.length === 0 && problemBox(listed.problem, listed.reload), h(shown(route.parts), { key: route.parts.join('/') })]),
      h(Dialog),
      h(Notice),
    ];
  };
});

function skip(event) {
  event.preventDefault();
  document.getElementById('main').focus();
}

const app = createApp(App);
// Vue passes on what a button's handler throws or rejects with, so that no failure is silent.
app.config.errorHandler = (failure) => {
  if (!(failure instanceof Problem)) console.error(failure);
  report(failure);
};
app.mount('#app');
