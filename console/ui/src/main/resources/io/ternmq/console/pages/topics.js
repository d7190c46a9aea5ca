// The list of topics.
import { defineComponent, h, onMounted } from '../lib/vue.js';
import { get, post } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { change, go, route, to } from '../core/route.js';
import { hasRole, may } from '../core/session.js';
import { bytes, number, phrase, rate, t } from '../core/text.js';
import { button, card, empty, head, link, tag } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { filterField } from '../parts/filter.js';
import { pager, table } from '../parts/table.js';

export const TYPES = [['any', phrase('Any')], ['normal', phrase('Normal')], ['fifo', phrase('Ordered')], ['delay', phrase('Delayed')], ['transaction', phrase('Transactional')]];
export const typeName = (type) => t((TYPES.find(([value]) => value === type) || [type, type])[1]);

export const Topics = defineComponent(() => {
  const topics = useLoaded(() => route.query, (signal) => get('topics', query(), signal), { every: 5000 });
  function query() {
    const { text, sort, cursor, all } = route.query;
    return { text, sort, cursor, all: all ? true : undefined };
  }
  onMounted(() => route.query.new && mayCreate() && create());

  return () => {
    const { text = '', sort = 'name', all } = route.query;
    return [
      head(t('Topics'), null, mayCreate() && button(t('Create topic'), create, { kind: 'primary' })),
      h('div', { class: 'filters' }, [
        filterField(t('Name contains'), 'text', { isWide: true }),
        hasRole('reader') && h('label', { class: 'check' }, [
          h('input', { type: 'checkbox', checked: Boolean(all), onChange: (event) => change({ all: event.target.checked ? 1 : '', cursor: '' }) }),
          h('span', t('Show system topics')),
        ]),
      ]),
      card(null, null, ...table(t('Topics'), columns(), topics, {
        key: (topic) => topic.name, sort, foot: pager(topics),
        none: text
          ? empty(t('No topics match “{text}”', { text }), null, button(t('Show all'), () => change({ text: '' })))
          : !hasRole('reader') ? empty(t('No topics'), t('Ask an administrator for a grant on a topic.'))
            : empty(t('No topics yet'), t('Create a topic here, or send a message to create one automatically.'), mayCreate() && button(t('Create topic'), create)),
      })),
    ];
  };
});

function columns() {
  return [
    { title: t('Topic'), sort: 'name', class: 'name', cell: (topic) => link(topic.name, to(['topics', topic.name])) },
    { title: t('Type'), class: 'keep', cell: (topic) => [
      topic.type === 'any' ? h('span', { class: 'muted' }, typeName('any')) : typeName(topic.type),
      topic.compacted && [' ', tag(t('compacted'))],
      !topic.writable && [' ', tag(t('read-only'), 'warn')],
      !topic.readable && [' ', tag(t('reads disabled'), 'warn')],
    ] },
    { title: t('Partitions'), num: true, cell: (topic) => number(topic.totalPartitions) },
    { title: t('In/s'), num: true, sort: 'rate', cell: (topic) => rate(topic.sentPerSecond) },
    { title: t('Messages'), num: true, sort: 'messages', cell: (topic) => number(topic.messages) },
    { title: t('Size'), num: true, cell: (topic) => bytes(topic.bytes) },
    { title: t('Groups'), num: true, cell: (topic) => number(topic.groups) },
    { title: t('Lag'), num: true, cell: (topic) => number(topic.waiting) },
  ];
}

function create() {
  ask({
    title: t('Create topic'),
    fields: [
      { name: 'name', label: t('Name'), isRequired: true, placeholder: 'orders' },
      { name: 'partitions', label: t('Partitions'), type: 'number', value: 8, min: 1, hint: t('Limits how many pull consumers of a group can read in parallel. You can add partitions later.') },
      { name: 'type', label: t('Message type'), type: 'select', value: 'any', options: TYPES.map(([value, name]) => [value, t(name)]) },
      { name: 'compacted', needs: 'settings', label: t('Compaction: keep only the latest message per key'), type: 'checkbox', value: false },
    ],
    action: t('Create'),
    async submit(values) {
      await post('topics', { name: values.name, totalPartitions: Number(values.partitions), type: values.type, compacted: values.compacted });
      say(t('Created {name}', { name: values.name }));
      go(['topics', values.name]);
    },
  });
}

export function mayCreate() {
  return may('manage', 'topic') || may('create', 'topic');
}
