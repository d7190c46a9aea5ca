// All topics: found, sorted, made.
import { defineComponent, h, onMounted } from '../lib/vue.js';
import { get, post } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { change, go, route, to } from '../core/route.js';
import { bytes, number, rate, t } from '../core/text.js';
import { button, card, empty, head, link, tag } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { filterField } from '../parts/filter.js';
import { pager, table } from '../parts/table.js';

export const TYPES = [['any', 'Any kind'], ['normal', 'Normal'], ['fifo', 'Ordered'], ['delay', 'Delayed'], ['transaction', 'Transactional']];
export const typeName = (type) => t((TYPES.find(([value]) => value === type) || [type, type])[1]);

export const Topics = defineComponent(() => {
  const topics = useLoaded(() => route.query, ({}) => get('topics', query()), { every: 5000 });
  function query() {
    const { text, sort, cursor, all } = route.query;
    return { text, sort, cursor, all: all ? true : undefined };
  }
  onMounted(() => route.query.new && create());

  return () => {
    const { text = '', sort = 'name', all } = route.query;
    return [
      head(t('Topics'), null, button(t('New topic'), create, { kind: 'primary' })),
      h('div', { class: 'filters' }, [
        filterField(t('Name contains'), 'text', { isWide: true }),
        h('label', { class: 'check' }, [
          h('input', { type: 'checkbox', checked: Boolean(all), onChange: (event) => change({ all: event.target.checked ? 1 : '', cursor: '' }) }),
          h('span', t('Also the server’s own')),
        ]),
      ]),
      card(null, null, ...table(t('Topics'), columns(), topics, {
        key: (topic) => topic.name, sort, foot: pager(topics),
        none: text
          ? empty(t('No topic has “{text}” in its name', { text }), null, button(t('Show all'), () => change({ text: '' })))
          : empty(t('No topics yet'), t('A topic is made when somebody sends to it, or here.'), button(t('New topic'), create)),
      })),
    ];
  };
});

function columns() {
  return [
    { title: t('Topic'), sort: 'name', class: 'name', cell: (topic) => link(topic.name, to(['topics', topic.name])) },
    { title: t('Kind'), optional: true, class: 'keep', cell: (topic) => [
      topic.type === 'any' ? h('span', { class: 'muted' }, typeName('any')) : typeName(topic.type),
      topic.compacted && [' ', tag(t('newest of each key'))],
      !topic.writable && [' ', tag(t('read only'), 'warn')],
      !topic.readable && [' ', tag(t('not readable'), 'warn')],
    ] },
    { title: t('Partitions'), num: true, optional: true, cell: (topic) => number(topic.partitions) },
    { title: t('In, /s'), num: true, sort: 'rate', cell: (topic) => rate(topic.sentPerSecond) },
    { title: t('Messages'), num: true, sort: 'messages', cell: (topic) => number(topic.messages) },
    { title: t('Size'), num: true, optional: true, cell: (topic) => bytes(topic.bytes) },
    { title: t('Groups'), num: true, optional: true, cell: (topic) => number(topic.groups) },
    { title: t('Waiting'), num: true, optional: true, cell: (topic) => number(topic.waiting) },
  ];
}

function create() {
  ask({
    title: t('New topic'),
    fields: [
      { name: 'name', label: t('Name'), isRequired: true, placeholder: 'orders' },
      { name: 'partitions', label: t('Partitions'), type: 'number', value: 8, min: 1, hint: t('So many consumers of a group can read by offset at the same time. More can be added later.') },
      { name: 'type', label: t('Kind of messages'), type: 'select', value: 'any', options: TYPES.map(([value, name]) => [value, t(name)]) },
      { name: 'compacted', label: t('Keep the newest message of each key only'), type: 'checkbox', value: false },
    ],
    action: t('Make the topic'),
    async submit(values) {
      await post('topics', { name: values.name, partitions: Number(values.partitions), type: values.type, compacted: values.compacted });
      say(t('{name} is there', { name: values.name }));
      go(['topics', values.name]);
    },
  });
}
