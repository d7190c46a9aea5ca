// Finds a message by its id or key, whatever its topic.
import { defineComponent, h } from '../lib/vue.js';
import { get } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { keyOf } from '../core/message.js';
import { topicLabel } from '../core/names.js';
import { route, to } from '../core/route.js';
import { t } from '../core/text.js';
import { card, clock, empty, head, link, mono } from '../parts/basics.js';
import { table } from '../parts/table.js';

export const Find = defineComponent(() => {
  const found = useLoaded(() => route.query.text, (signal) => get('messages', { text: route.query.text }, signal));
  return () => [
    head(t('Search results for “{text}”', { text: route.query.text || '' })),
    card(null, null, ...table(t('Messages'), [
      { title: t('Stored at'), class: 'keep', cell: (message) => link(clock(message.stored), to(['topics', message.topic, message.offsetId])) },
      { title: t('Topic'), class: 'name', cell: (message) => link(topicLabel(message.topic), to(['topics', message.topic])) },
      { title: t('Key'), class: 'name', cell: (message) => keyOf(message) && mono(keyOf(message)) },
      { title: t('Message ID'), class: 'wrap', cell: (message) => mono(message.id) },
    ], found, {
      key: (message) => message.offsetId,
      none: empty(t('No message has this ID or key'), h('span', t('The message was never stored here, or was deleted by retention.'))),
    })),
  ];
});
