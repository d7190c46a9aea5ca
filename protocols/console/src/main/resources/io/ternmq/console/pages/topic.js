// One topic: its messages, partitions, who consumes it, how it is set.
import { defineComponent, h } from '../lib/vue.js';
import { del, get, path, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { go, route, to } from '../core/route.js';
import { bytes, duration, number, rate, t } from '../core/text.js';
import { button, card, clock, facts, head, link, problemBox, tag, waiting } from '../parts/basics.js';
import { Chart } from '../parts/chart.js';
import { ask, say } from '../parts/dialog.js';
import { ofBrokers, pager, table } from '../parts/table.js';
import { sendTo } from '../parts/send.js';
import { Messages } from './messages.js';
import { typeName, TYPES } from './topics.js';

const TABS = { messages: 'Messages', partitions: 'Partitions', groups: 'Consumers', settings: 'Settings' };

export const Topic = defineComponent(() => {
  const name = route.parts[1];
  const topic = useLoaded(() => 0, (signal) => get(path`topics/${name}`, {}, signal), { every: 5000 });

  return () => {
    const tab = route.query.tab in TABS ? route.query.tab : 'messages';
    const data = topic.data;
    if (!data) return [head(name), problemBox(topic.problem, topic.reload) || waiting()];
    return [
      head([h('a', { class: 'crumb', href: to(['topics']) }, t('Topics')), h('span', { class: 'crumb' }, ' / '), name],
        h('span', { class: 'muted' }, [
          t('{n} message{n:s}', { n: data.messages }), ' · ', t('{n} /s', { n: rate(data.sentPerSecond) }),
          data.type !== 'any' && ' · ' + typeName(data.type),
        ]),
        [
          button(t('Change'), () => changeTopic(data, topic.reload)),
          button(t('Delete'), () => deleteTopic(data), { kind: 'danger' }),
          button(t('Send a message'), () => sendTo(name), { kind: 'primary', isDisabled: !data.writable }),
        ]),
      h('nav', { class: 'tabs', 'aria-label': t('Parts of the topic') }, Object.entries(TABS).map(([value, label]) =>
        h('a', { href: to(['topics', name], { tab: value === 'messages' ? '' : value }), 'aria-current': value === tab ? 'page' : undefined }, t(label)))),
      tab === 'messages' && h(Messages, { topic: name, partitions: data.partitions }),
      tab === 'partitions' && h(Partitions, { topic: name }),
      tab === 'groups' && h(Consumers, { topic: name }),
      tab === 'settings' && settings(data),
    ];
  };
});

const Partitions = defineComponent({
  props: ['topic'],
  setup(props) {
    const list = useLoaded(() => route.query.cursor, (signal) => get(path`topics/${props.topic}/partitions`, { cursor: route.query.cursor }, signal), { every: 5000 });
    const columns = () => [
      { title: t('Partition'), num: true, cell: (row) => link(number(row.partition), to(['topics', props.topic], { partition: row.partition, broker: row.broker })) },
      ...ofBrokers(list),
      { title: t('First offset'), num: true, optional: true, cell: (row) => number(row.firstOffset) },
      { title: t('Next offset'), num: true, cell: (row) => number(row.endOffset) },
      { title: t('Messages'), num: true, cell: (row) => number(row.messages) },
      { title: t('Oldest'), optional: true, class: 'keep', cell: (row) => clock(row.oldest) },
      { title: t('Newest'), class: 'keep', cell: (row) => clock(row.newest) },
      { title: h('span', { class: 'unseen' }, t('State')), optional: true, cell: (row) => (row.writable ? null : tag(t('being emptied'), 'warn')) },
    ];
    return () => card(null, null, ...table(t('Partitions'), columns(), list, { key: (row) => row.partition + ' ' + row.broker, foot: pager(list) }));
  },
});

const Consumers = defineComponent({
  props: ['topic'],
  setup(props) {
    const list = useLoaded(() => 0, (signal) => get(path`topics/${props.topic}/groups`, {}, signal), { every: 5000 });
    const flow = useLoaded(() => 0, (signal) => get('history', { figure: 'sent', topic: props.topic }, signal), { every: 10000 });
    const columns = () => [
      { title: t('Group'), class: 'name', cell: (row) => link(row.group, to(['groups', row.group])) },
      { title: t('Members'), num: true, cell: (row) => (row.members === 0 && row.lagMessages > 0 ? tag(t('nobody'), 'bad') : number(row.members)) },
      { title: t('Waiting'), num: true, cell: (row) => number(row.lagMessages) },
      { title: t('Oldest'), num: true, cell: (row) => (row.lagMessages > 0 ? duration(row.lagSeconds) : '–') },
    ];
    return () => {
      const until = Date.now() / 1000;
      return h('div', { class: 'grid two' }, [
        card(t('Groups'), null, ...table(t('Groups'), columns(), list, { key: (row) => row.group })),
        card(t('Messages in, a second'), t('last hour'), flow.data && h(Chart, { series: [{ name: t('in'), points: flow.data.items }], from: until - 3600, to: until })),
      ]);
    };
  },
});

function settings(topic) {
  return card(t('Settings'), null, h('div', { class: 'pad' }, facts([
    [t('Kind of messages'), typeName(topic.type)],
    [t('Partitions'), number(topic.partitions)],
    [t('Size'), bytes(topic.bytes)],
    [t('Keeps'), topic.compacted ? t('the newest message of each key') : t('all messages, for as long as the server does')],
    [t('Consumers may read'), topic.readable ? t('yes') : t('no')],
    [t('Producers may send'), topic.writable ? t('yes') : t('no')],
    ...Object.entries(topic.attributes).map(([key, value]) => [h('span', { class: 'mono' }, key), h('span', { class: 'mono' }, value)]),
  ])));
}

function changeTopic(topic, reload) {
  ask({
    title: t('Change {name}', { name: topic.name }),
    fields: [
      { name: 'partitions', label: t('Partitions'), type: 'number', value: topic.partitions, min: 1, hint: t('With fewer, the last ones take no more messages and are emptied by their consumers.') },
      { name: 'type', label: t('Kind of messages'), type: 'select', value: topic.type, options: TYPES.map(([value, name]) => [value, t(name)]) },
      { name: 'compacted', label: t('Keep the newest message of each key only'), type: 'checkbox', value: topic.compacted, hint: t('Older messages of a key are deleted.') },
      { name: 'readable', label: t('Consumers may read'), type: 'checkbox', value: topic.readable },
      { name: 'writable', label: t('Producers may send'), type: 'checkbox', value: topic.writable },
    ],
    action: t('Save'),
    async submit(values) {
      await put(path`topics/${topic.name}`, { ...values, partitions: Number(values.partitions) });
      say(t('{name} is changed', { name: topic.name }));
      reload();
    },
  });
}

function deleteTopic(topic) {
  ask({
    title: t('Delete {name}?', { name: topic.name }),
    text: t('{n} message{n:s} and all groups’ progress on the topic are lost. That cannot be undone.', { n: topic.messages }),
    typed: topic.name,
    isDanger: true,
    action: t('Delete {n} message{n:s}', { n: topic.messages }),
    async submit() {
      await del(path`topics/${topic.name}`);
      say(t('{name} is deleted', { name: topic.name }));
      go(['topics']);
    },
  });
}
