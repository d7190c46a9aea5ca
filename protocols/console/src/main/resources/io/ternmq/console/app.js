// The frame around all pages: what one can go to, the search, how the server is.
import { createApp, defineComponent, h, nextTick, ref, watch } from './lib/vue.js';
import { del, get, server } from './core/api.js';
import { listen, needs, stats, useLoaded } from './core/load.js';
import { route, to } from './core/route.js';
import { language, number, setLanguage, t } from './core/text.js';
import { Dialog, Notice } from './parts/dialog.js';
import { Login } from './parts/login.js';
import { Search } from './parts/search.js';
import { pageOf, pages, shown } from './pages/all.js';

/** Of alerts that say more than is said anyway, so many stand on the overview. */
const ALERTS_MAX = 10;

const BIRD = 'M1.500 11.500c4.200.2 6-3.600 10-5.600 2.300-1.100 4.800-.9 7-2.400-.7 3.600-3 5.800-5.800 7.100l4.300 3.400c-3-.4-5.500-.5-8.200-.1-2.800.4-5.300.2-7.300-2.400z';

const App = defineComponent(() => {
  const identity = useLoaded(() => server.needsToken, (signal) => get('server', {}, signal));
  const looked = useLoaded(() => server.needsToken, async (signal) => {
    const [attention, alerts] = await Promise.all([get('attention', {}, signal), get('alerts', {}, signal)]);
    const isSaid = ({ subject }) => attention.items.some((item) => item.group === subject);
    needs.value = [
      ...attention.items,
      ...alerts.items.filter((alert) => !alert.silenced && !isSaid(alert)).slice(0, ALERTS_MAX).map((alert) => ({ kind: 'alert', severity: 'warn', ...alert })),
    ];
    return { alerts: alerts.items.filter((alert) => !alert.silenced).length };
  }, { every: 5000 });
  const session = useLoaded(() => server.needsToken, (signal) => get('login', {}, signal));
  const theme = ref(document.documentElement.dataset.theme);
  listen();

  watch(() => route.parts.join('/'), async () => {
    await nextTick();
    window.scrollTo(0, 0);
    const entry = document.querySelector('.menu [aria-current]');
    if (entry) entry.scrollIntoView({ block: 'nearest', inline: 'center' }); // on phones the menu is a strip
    const title = document.querySelector('h1');
    if (title) title.focus({ preventScroll: true }); // so that a screen reader says where one is
  });
  watch(() => [route.parts.join('/'), language.value, server.needsToken], () => {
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
    const count = needs.value.length;
    const isBad = needs.value.some((item) => item.severity === 'bad');
    const health = count === 0 ? t('All is well') : t('{n} need{n:s|} attention', { n: count });
    return h('header', { class: 'top' }, [
      h('a', { class: 'brand', href: '#/', 'aria-label': 'TernMQ' }, [
        h('svg', { width: 20, height: 20, viewBox: '0 0 20 20', 'aria-hidden': 'true' }, h('path', { d: BIRD, fill: 'currentColor' })),
        h('span', 'TernMQ'),
      ]),
      h(Search),
      h('div', { class: 'state' }, [
        looked.data && h('a', { href: '#/', class: 'muted', 'aria-label': health }, [
          h('i', { class: ['dot', { warn: count > 0, bad: isBad }] }),
          h('span', { class: 'wide' }, health),
        ]),
        identity.data && h('span', { class: 'wide', title: 'TernMQ ' + identity.data.version }, identity.data.broker + ' · ' + identity.data.address),
        session.data && session.data.name && (session.data.hasUsers || session.data.needsToken)
          && h('button', { type: 'button', onClick: signOut, title: session.data.name }, t('Sign out')),
        h('button', { type: 'button', lang: language.value === 'zh' ? 'en' : 'zh-CN', onClick: () => setLanguage(language.value === 'zh' ? 'en' : 'zh') },
          language.value === 'zh' ? 'English' : '中文'),
        h('button', { type: 'button', onClick: switchTheme, 'aria-label': theme.value === 'dark' ? t('Light colours') : t('Dark colours') },
          h('span', { 'aria-hidden': 'true' }, theme.value === 'dark' ? '☀' : '☾')),
      ]),
    ]);
  }

  function menu() {
    const current = pageOf(route.parts);
    return h('nav', { class: 'menu', 'aria-label': t('Menu') }, h('div', pages.filter((page) => page.isListed !== false).map((page) => [
      page.isApart && h('hr'),
      h('a', { href: to(page.path), 'aria-current': page === current ? 'page' : undefined }, [
        h('span', t(page.title)),
        badge(page),
      ]),
    ])));
  }

  function badge(page) {
    const figures = { ...stats.value, ...looked.data };
    const count = page.count ? page.count(figures) : 0;
    return count > 0 ? h('span', { class: ['count', { bad: page.isBad }] }, number(count)) : null;
  }

  return () => {
    const outage = server.isLost && h('div', { class: 'lost', role: 'alert' },
      t('The server does not answer. This page shows what was last known, and goes on when the server is back.'));
    const gap = server.missing.length > 0 && h('div', { class: 'lost', role: 'alert' },
      t('A part of the cluster does not answer: {names}. Its messages and figures are missing here.', { names: server.missing.join(', ') }));
    if (server.needsToken) return [outage, h(Login)];
    return [
      h('a', { class: 'skip', href: '#main', onClick: skip }, t('Skip to the page')),
      top(),
      menu(),
      h('main', { id: 'main', tabindex: -1 }, [outage, gap, h(shown(route.parts), { key: route.parts.join('/') })]),
      h(Dialog),
      h(Notice),
    ];
  };
});

function skip(event) {
  event.preventDefault();
  document.getElementById('main').focus();
}

createApp(App).mount('#app');
