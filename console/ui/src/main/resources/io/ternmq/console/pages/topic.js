// A topic: messages, partitions, groups and settings.
import { defineComponent, h } from '../lib/vue.js';
import { del, get, path, post, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { withoutSystemGroups } from '../core/names.js';
import { byNumber, onlyPartition, partitionOf } from '../core/partition.js';
import { go, route, to } from '../core/route.js';
import { has, hasRole, may } from '../core/session.js';
import { bytes, duration, number, phrase, rate, t } from '../core/text.js';
import { button, card, clock, facts, head, link, noneVisible, problemBox, tag, waiting } from '../parts/basics.js';
import { Chart } from '../parts/chart.js';
import { ask, say } from '../parts/dialog.js';
import { ofBrokers, pager, table } from '../parts/table.js';
import { sendTo } from '../parts/send.js';
import { Messages } from './messages.js';
import { typeName, TYPES } from './topics.js';
import { KafkaTransactions } from './transactions.js';

const PARTITIONS_PER_PAGE = 256;
const TABS = { messages: phrase('Messages'), partitions: phrase('Partitions'), groups: phrase('Groups'), settings: phrase('Settings') };

function tabsOf(topic) {
  const mayBrowse = topic.startsWith('%') || may('receive', 'topic', topic); // a group's own topics follow its grants
  return Object.keys(TABS).filter((tab) => hasRole('reader') || tab !== 'messages' || mayBrowse);
}

export const Topic = defineComponent(() => {
  const name = route.parts[1];
  const topic = useLoaded(() => 0, (signal) => get(path`topics/${name}`, {}, signal), { every: 5000 });

  return () => {
    const tabs = tabsOf(name);
    const tab = tabs.includes(route.query.tab) ? route.query.tab : tabs[0];
    const data = topic.data;
    if (!data) return [head(name), problemBox(topic.problem, topic.reload) || waiting()];
    return [
      head([h('a', { class: 'crumb', href: to(['topics']) }, t('Topics')), h('span', { class: 'crumb' }, ' / '), name],
        h('span', { class: 'muted' }, [
          t('{n} message{n:s}', { n: data.messages }), ' · ', t('{n} /s', { n: rate(data.sentPerSecond) }),
          data.type !== 'any' && ' · ' + typeName(data.type),
        ]),
        [
          may('manage', 'topic', name) && button(t('Edit'), () => changeTopic(data)),
          may('manage', 'topic', name) && mayRetain(data) && button(t('Retention'), () => changeRetention(data)),
          may('manage', 'topic', name) && data.purpose !== 'system' && button(t('Purge'), () => purgeTopic(name), { kind: 'danger' }),
          may('manage', 'topic', name) && data.purpose !== 'system' && button(t('Delete'), () => deleteTopic(name), { kind: 'danger' }),
          may('send', 'topic', name) && data.purpose !== 'system' && button(t('Send message'), () => sendTo(name), { kind: 'primary', isDisabled: !data.writable }),
        ]),
      problemBox(topic.problem, topic.reload),
      has('kafka-transactions') && h(KafkaTransactions, { topic: name }),
      h('nav', { class: 'tabs', 'aria-label': t('Topic sections') }, tabs.map((value) =>
        h('a', { href: to(['topics', name], { tab: value === 'messages' ? '' : value }), 'aria-current': value === tab ? 'page' : undefined }, t(TABS[value])))),
      tab === 'messages' && h(Messages, { topic: name, partitions: data.totalPartitions }),
      tab === 'partitions' && h(Partitions, { topic: name }),
      tab === 'groups' && h(Consumers, { topic: name }),
      tab === 'settings' && settings(data),
    ];
  };
});

const Partitions = defineComponent({
  props: ['topic'],
  setup(props) {
    const list = useLoaded(() => route.query.cursor, async (signal) => {
      const page = await get(path`topics/${props.topic}/partitions`, { cursor: route.query.cursor, limit: PARTITIONS_PER_PAGE }, signal);
      return { ...page, items: byNumber(page.items) };
    }, { every: 5000 });
    const columns = () => [
      { title: t('Partition'), num: true, cell: (row) => link(partitionOf(row), to(['topics', props.topic], onlyPartition(row))) },
      ...ofBrokers(list),
      { title: t('Start offset'), num: true, cell: (row) => number(row.firstOffset) },
      { title: t('End offset'), num: true, cell: (row) => number(row.endOffset) },
      { title: t('Messages'), num: true, cell: (row) => number(row.messages) },
      { title: t('Oldest message'), class: 'keep', cell: (row) => clock(row.oldest) },
      { title: t('Newest message'), class: 'keep', cell: (row) => clock(row.newest) },
      { title: h('span', { class: 'unseen' }, t('Status')), cell: (row) => (row.writable ? null : tag(t('draining'), 'warn')) },
    ];
    return () => card(null, null, ...table(t('Partitions'), columns(), list, { key: (row) => row.partition + ' ' + row.broker, foot: pager(list) }));
  },
});

const Consumers = defineComponent({
  props: ['topic'],
  setup(props) {
    const list = useLoaded(() => 0, (signal) => get(path`topics/${props.topic}/groups`, {}, signal).then(withoutSystemGroups), { every: 5000 });
    const flow = useLoaded(() => 0, (signal) => has('history') && get('history', { figure: 'sent', topic: props.topic }, signal), { every: 10000 });
    const columns = () => [
      { title: t('Group'), class: 'name', cell: (row) => link(row.group, to(['groups', row.group])) },
      { title: t('Members'), num: true, cell: (row) => (row.members === 0 && row.lagMessages > 0 ? tag(t('no consumers'), 'bad') : number(row.members)) },
      { title: t('Lag'), num: true, cell: (row) => number(row.lagMessages) },
      { title: t('Lag time'), num: true, cell: (row) => (row.lagMessages > 0 ? duration(row.lagSeconds) : '–') },
    ];
    return () => {
      const until = Date.now() / 1000;
      return h('div', { class: 'grid two' }, [
        card(t('Groups'), null, ...table(t('Groups'), columns(), list, { key: (row) => row.group, none: noneVisible(t('No groups')) })),
        has('history') && card(t('Messages in per second'), t('Last hour'), problemBox(flow.problem, flow.reload), flow.data && h(Chart, { series: [{ name: t('In'), points: flow.data.items }], from: until - 3600, to: until })),
      ]);
    };
  },
});

function settings(topic) {
  return card(t('Settings'), null, h('div', { class: 'pad' }, facts([
    [t('Message type'), typeName(topic.type)],
    [t('Partitions'), number(topic.totalPartitions)],
    [t('Size'), bytes(topic.bytes)],
    [t('Retention'), [topic.compacted && t('Latest message per key (compacted)'), deletes(topic) && retention(topic)].filter(Boolean).join('; ')],
    [t('Readable'), topic.readable ? t('yes') : t('no')],
    [t('Writable'), topic.writable ? t('yes') : t('no')],
    ...Object.entries(topic.attributes).map(([key, value]) => [h('span', { class: 'mono' }, key), h('span', { class: 'mono' }, value)]),
  ])));
}

const TIME = 'retention.time';
const SIZE = 'retention.size';
const KEEPS = { default: phrase('The server’s retention settings'), time: phrase('For a time'), forever: phrase('Forever'), consumed: phrase('Until every group has consumed them') };

const deletes = (topic) => !topic.compacted || /delete/i.test(topic.attributes['cleanup.policy']);
const mayRetain = (topic) => deletes(topic) && (topic.purpose === 'normal' || topic.purpose === 'dead-letters');

function keepOf(topic) {
  const time = (topic.attributes[TIME] || 'default').toLowerCase();
  return Object.hasOwn(KEEPS, time) ? time : 'time';
}

function retention(topic) {
  const time = keepOf(topic) === 'time' ? topic.attributes[TIME] : t(KEEPS[keepOf(topic)]);
  return topic.attributes[SIZE] ? t('{time}, and {size} per partition', { time, size: topic.attributes[SIZE] }) : time;
}

function changeRetention(topic) {
  function changes(values, edited) {
    const time = { default: '', time: values[TIME].trim() }[values.keep] ?? values.keep;
    return { [TIME]: 'keep' in edited || TIME in edited ? time : undefined, [SIZE]: edited[SIZE]?.trim() };
  }
  ask({
    title: t('Retention of {name}', { name: topic.name }),
    text: t('Messages beyond a lower limit are deleted within seconds.'),
    fields: [
      { name: 'keep', label: t('Keep messages'), type: 'select', value: keepOf(topic), options: Object.entries(KEEPS).map(([value, name]) => [value, t(name)]) },
      { name: TIME, label: t('Retention time'), value: keepOf(topic) === 'time' ? topic.attributes[TIME] : '', placeholder: '30d', needsUnit: true, isRequired: true, isShown: (values) => values.keep === 'time', hint: t('For example 30m, 12h or 90d.') },
      { name: SIZE, label: t('Size limit per partition'), value: topic.attributes[SIZE], placeholder: '10g', needsUnit: true, hint: t('Beyond it, the oldest messages are deleted, consumed or not. Empty for no limit.') },
    ],
    action: t('Save'),
    async review(values, edited) {
      const [time, size] = Object.values(changes(values, edited)).map((value) => (value === '' ? 'default' : value));
      return retentionReview(await get(path`topics/${topic.name}/plans/retention`, { time, size }), [time, size]);
    },
    async submit(values, edited) {
      await put(path`topics/${topic.name}`, { attributes: changes(values, edited) }, { isNew: false });
      say(t('Saved {name}', { name: topic.name }));
    },
  });
}

/** Asks before a retention that deletes messages at once. The count is not part of the id, because it grows as they age. */
export function retentionReview({ messages, deleted, isEstimate }, limits) {
  return deleted > 0 && {
    id: JSON.stringify(limits),
    show: () => (isEstimate
      ? t('This deletes up to about {n} of {total} messages now, and later ones when they pass the limit.', { n: deleted, total: messages })
      : t('This deletes {n} of {total} messages now, and later ones when they pass the limit.', { n: deleted, total: messages })),
    action: t('Save and delete'),
  };
}

async function purgeTopic(name) {
  const plan = await get(path`topics/${name}/plans/purge`);
  ask({
    title: t('Purge {name}?', { name }),
    text: [
      t('This deletes {n} message{n:s}. The topic, its delayed messages, retry topics and dead letters stay. It cannot be undone.', { n: plan.messages }),
      ' ', t('Messages that arrive from now on stay.'),
    ],
    typed: name,
    isDanger: true,
    action: t('Delete {n} message{n:s}', { n: plan.messages }),
    async submit() {
      const before = plan.partitions.map(({ partitionNumber, endOffset }) => ({ partitionNumber, offset: endOffset }));
      const { purged } = await post(path`topics/${name}/purge`, { before });
      say(t('Purged {n} message{n:s}', { n: purged }));
    },
  });
}

function changeTopic(topic) {
  ask({
    title: t('Edit {name}', { name: topic.name }),
    fields: [
      { name: 'partitions', label: t('Partitions'), type: 'number', value: topic.totalPartitions, min: 1, hint: t('If you reduce the count, the removed partitions accept no new messages but can still be consumed.') },
      { name: 'type', label: t('Message type'), type: 'select', value: topic.type, options: TYPES.map(([value, name]) => [value, t(name)]) },
      { name: 'compacted', needs: 'settings', label: t('Compaction: keep only the latest message per key'), type: 'checkbox', value: topic.compacted, hint: t('Older messages with the same key are deleted.') },
      { name: 'readable', needs: 'settings', label: t('Readable'), type: 'checkbox', value: topic.readable },
      { name: 'writable', needs: 'settings', label: t('Writable'), type: 'checkbox', value: topic.writable },
    ],
    action: t('Save'),
    async review(values, { compacted }) {
      const { messages } = compacted ? await get(path`topics/${topic.name}`) : {};
      return messages > 0 && { id: 'compacted', show: () => t('Of its {n} message{n:s}, the topic will keep only the latest of each key.', { n: messages }), action: t('Save and delete') };
    },
    async submit(values, { partitions, ...others }) {
      await put(path`topics/${topic.name}`, { ...others, totalPartitions: partitions === undefined ? undefined : Number(partitions) }, { isNew: false });
      say(t('Saved {name}', { name: topic.name }));
    },
  });
}

async function deleteTopic(name) {
  const plan = await get(path`topics/${name}/plans/delete`);
  const count = plan.messages + plan.delayedMessages;
  ask({
    title: t('Delete {name}?', { name }),
    text: t('This deletes {n} message{n:s} and all committed offsets of the topic. It cannot be undone.', { n: count }),
    more: () => facts([
      [t('Delayed messages'), plan.delayedMessages > 0 && t('{n} of them', { n: plan.delayedMessages })],
      [t('Schedules, deleted too'), plan.schedules.join(', ')],
      [t('Groups that lose their offsets'), withoutSystemGroups({ items: plan.groups }).items.map(({ group }) => group).join(', ')],
    ]),
    typed: name,
    isDanger: true,
    action: t('Delete {n} message{n:s}', { n: count }),
    async submit() {
      const { messages } = await del(path`topics/${name}`, { 'messages-max': count });
      say(t('Deleted {name} with {n} stored message{n:s}', { name, n: messages }));
      go(['topics']);
    },
  });
}
