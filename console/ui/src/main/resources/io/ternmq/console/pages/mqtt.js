// MQTT's sessions, subscriptions and retained messages.
import { defineComponent, h } from '../lib/vue.js';
import { del, get } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { preview } from '../core/message.js';
import { route, to } from '../core/route.js';
import { hasRole } from '../core/session.js';
import { bytes, number, phrase, t } from '../core/text.js';
import { button, card, clock, empty, head, link, mono, tag } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { filterChoice, filterField } from '../parts/filter.js';
import { pager, table } from '../parts/table.js';

const TABS = {
  sessions: { title: phrase('Sessions'), count: 'sessions', filters: ['prefix', 'user', 'connected'], show: sessions },
  subscriptions: { title: phrase('Subscriptions'), count: 'subscriptions', filters: ['client', 'topic'], show: subscriptions },
  retained: { title: phrase('Retained messages'), count: 'retainedMessages', filters: ['filter'], show: retained },
};

const chosen = () => (Object.hasOwn(TABS, route.query.tab) ? route.query.tab : 'sessions');

export const Mqtt = defineComponent(() => {
  const counts = useLoaded(() => 0, (signal) => get('mqtt', {}, signal), { every: 5000 });
  return () => [
    head('MQTT', counts.data && h('span', { class: 'muted' }, t('{n} connection{n:s}', { n: counts.data.connections }))),
    h('nav', { class: 'tabs', 'aria-label': t('MQTT sections') }, Object.entries(TABS).map(([tab, { title, count }]) =>
      h('a', { href: to(['mqtt'], { tab }), 'aria-current': tab === chosen() ? 'page' : undefined },
        t(title) + (counts.data ? ' · ' + number(counts.data[count]) : '')))),
    h(List, { key: chosen(), tab: chosen() }),
  ];
});

const List = defineComponent(({ tab }) => {
  const query = () => Object.fromEntries([...TABS[tab].filters, 'cursor'].map((name) => [name, route.query[name]]));
  const list = useLoaded(query, (signal) => get('mqtt/' + tab, query(), signal), { every: 10000 });

  return () => TABS[tab].show(list);
}, { props: ['tab'] });

/** Asks before a deletion, whose `run` results in the notification. */
const confirm = (title, text, run) => ask({ title, text, isDanger: true, action: t('Delete'), submit: async () => say(await run()) });

const status = ({ connected }) => (connected ? tag(t('connected'), 'good') : tag(t('offline')));

const deleteColumn = (onDelete) => (hasRole('operator') ? [{
  title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num', cell: (row) => button(t('Delete'), () => onDelete(row), { isSmall: true }),
}] : []);

function sessions(list) {
  const remove = ({ clientId: name }) => confirm(t('Delete the session of {name}?', { name }),
    t('The client is disconnected, and loses its subscriptions and queued messages. It can connect again.'),
    () => del('mqtt/sessions', { client: name }).then(() => t('Deleted {name}', { name })));
  return [
    h('div', { class: 'filters' }, [
      filterField(t('Client ID begins with'), 'prefix', { isWide: true }),
      filterField(t('User'), 'user'),
      filterChoice(t('Status'), 'connected', [['', t('All')], ['true', t('connected')], ['false', t('offline')]]),
    ]),
    card(null, null, ...table(t('Sessions'), [
      { title: t('Client ID'), class: 'wrap', cell: (session) => mono(session.clientId) },
      { title: t('Status'), cell: status },
      { title: t('User'), class: 'name', cell: (session) => session.user },
      { title: t('Address'), class: 'address', cell: (session) => session.address && mono(session.address) },
      { title: t('Subscriptions'), num: true, cell: (session) => link(number(session.subscriptions), to(['mqtt'], { tab: 'subscriptions', client: session.clientId })) },
      { title: t('Queued'), num: true, cell: (session) => number(session.queuedMessages) },
      { title: t('Dropped'), num: true, cell: (session) => number(session.droppedMessages) },
      { title: t('Expires at'), class: 'keep', cell: (session) => (session.persistent ? (session.connected || session.expiresAt ? clock(session.expiresAt) : t('never')) : t('on disconnect')) },
      ...deleteColumn(remove),
    ], list, { key: (session) => session.clientId, foot: pager(list), none: empty(t('No sessions')) })),
  ];
}

function subscriptions(list) {
  const remove = ({ clientId, filter }) => confirm(t('Delete {name}?', { name: filter }),
    t('{client} stops receiving these messages, and is not notified.', { client: clientId }),
    () => del('mqtt/subscriptions', { client: clientId, filter }).then(() => t('Deleted {name}', { name: filter })));
  return [
    h('div', { class: 'filters' }, [
      filterField(t('Client ID'), 'client'),
      filterField(t('Matches the topic'), 'topic', { isWide: true, placeholder: 'sensors/7/temp' }),
    ]),
    card(null, null, ...table(t('Subscriptions'), [
      { title: t('Client ID'), class: 'wrap', cell: (one) => mono(one.clientId) },
      { title: t('Status'), cell: status },
      { title: t('MQTT filter'), class: 'wrap', cell: (one) => mono(one.filter) },
      { title: 'QoS', num: true, cell: (one) => one.qos },
      ...deleteColumn(remove),
    ], list, { key: (one) => one.clientId + '\n' + one.filter, foot: pager(list), none: empty(t('No subscriptions')) })),
  ];
}

/** Sums `count(response)` over all pages of `step(cursor)`. */
async function total(step, count) {
  let sum = 0;
  let page = {};
  do {
    page = await step(page.next);
    sum += count(page);
  } while (page.next);
  return sum;
}

function retained(list) {
  async function remove(filter) {
    const count = () => total((cursor) => get('mqtt/retained', { filter, cursor, limit: 1000, 'body-max': 0 }), ({ items }) => items.length);
    const planned = await count();
    confirm(t('Delete {n} retained message{n:s} of {filter}?', { n: planned, filter }), t('New subscribers will no longer receive them.'), async () => {
      const n = await count();
      if (n > planned) throw new Error(t('The filter now matches {n} messages, so nothing was deleted.', { n }));
      return t('Deleted {n} message{n:s}', { n: await total((cursor) => del('mqtt/retained', { filter, cursor }), ({ deleted }) => deleted) });
    });
  }
  return [
    h('div', { class: 'filters' }, [
      filterField(t('MQTT filter'), 'filter', { isWide: true, placeholder: 'sensors/+/temp' }),
      hasRole('operator') && button(t('Delete all matching'), () => remove(route.query.filter), { isDisabled: !route.query.filter }),
    ]),
    card(null, null, ...table(t('Retained messages'), [
      { title: t('Topic'), class: 'wrap given', cell: (message) => mono(message.topic) },
      { title: t('Body'), class: 'text', cell: (message) => mono(preview(message) ?? '–') },
      { title: t('Size'), num: true, cell: (message) => bytes(message.bodyBytes) },
      { title: 'QoS', num: true, cell: (message) => message.qos },
      { title: t('Stored at'), class: 'keep', cell: (message) => clock(message.stored) },
      ...deleteColumn((message) => remove(message.topic)),
    ], list, { key: (message) => message.topic, foot: pager(list), none: empty(t('No retained messages')) })),
  ];
}
