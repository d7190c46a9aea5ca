// Finds a message by its id or key, whatever its topic.
import { defineComponent, h } from '../lib/vue.js';
import { get } from '../core/api.js';
import { search, useLoaded } from '../core/load.js';
import { keyOf } from '../core/message.js';
import { topicLabel } from '../core/names.js';
import { route, to } from '../core/route.js';
import { has } from '../core/session.js';
import { t } from '../core/text.js';
import { card, clock, empty, head, link, mono, noneVisible } from '../parts/basics.js';
import { pager, table } from '../parts/table.js';
import { timedTable } from './timed.js';

const SCANNED_AT_ONCE = 1000;

export const Find = defineComponent(() => {
  const found = useLoaded(() => route.query.text, (signal) => get('messages', { text: route.query.text }, signal));
  const delayed = useLoaded(() => [route.query.text, route.query.cursor], (signal, previous, show) => (has('timers') && route.query.text
    ? search('timed-messages/all', { text: route.query.text, cursor: route.query.cursor, limit: SCANNED_AT_ONCE }, signal, show) : { items: [] }));
  const mayBeDelayed = () => !delayed.data || delayed.data.items.length > 0 || delayed.data.running || route.query.cursor;
  return () => [
    head(t('Search results for “{text}”', { text: route.query.text || '' })),
    !(found.data?.items.length === 0 && mayBeDelayed()) && card(null, null, ...table(t('Messages'), [
      { title: t('Stored at'), class: 'keep', cell: (message) => link(clock(message.stored), to(['topics', message.topic, message.offsetId])) },
      { title: t('Topic'), class: 'name', cell: (message) => link(topicLabel(message.topic), to(['topics', message.topic])) },
      { title: t('Key'), class: 'name', cell: (message) => keyOf(message) && mono(keyOf(message)) },
      { title: t('Message ID'), class: 'wrap', cell: (message) => mono(message.id) },
    ], found, {
      key: (message) => message.offsetId,
      none: noneVisible(t('No message has this ID or key'), h('span', t('It may wait in a pending transaction, or have been deleted by retention or a purge.'))),
    })),
    mayBeDelayed() && card(t('Delayed messages'), null, ...timedTable(delayed, { foot: pager(delayed), none: empty(t('No further matches')) })),
  ];
});
