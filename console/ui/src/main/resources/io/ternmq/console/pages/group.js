// A group: lag, members, settings and offset reset.
import { defineComponent, h, reactive } from '../lib/vue.js';
import { del, get, path, post, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { failureOf } from '../core/message.js';
import { topicLabel } from '../core/names.js';
import { byNumber, onlyPartition, partitionOf, placeOf } from '../core/partition.js';
import { change, go, route, to } from '../core/route.js';
import { has, may } from '../core/session.js';
import { duration, localField, number, t } from '../core/text.js';
import { bar, button, card, choice, clock, empty, facts, firstProblem, head, link, mono, problemBox, segmented, waiting } from '../parts/basics.js';
import { Chart } from '../parts/chart.js';
import { act, ask, fieldOf, say } from '../parts/dialog.js';
import { fairFields, FairKeys, HEADER, withFairAttributes } from '../parts/fair-keys.js';
import { Rates } from '../parts/rates.js';
import { ofBrokers, table } from '../parts/table.js';
import { delayText, PAUSE_END, policy, policyFields, stateOf, unresolved, useDeadLetters } from './groups.js';

const PARTITIONS_SHOWN_MAX = 200;
const HELD_MAX = 50;

export const Group = defineComponent(() => {
  const name = route.parts[1];
  const group = useLoaded(() => 0, (signal) => get(path`groups/${name}`, {}, signal), { every: 3000 });
  const members = useLoaded(() => 0, (signal) => get(path`groups/${name}/members`, {}, signal), { every: 5000 });
  const lanes = useLoaded(() => 0, (signal) => get(path`groups/${name}/lanes`, {}, signal), { every: 10000 });
  const held = useLoaded(() => 0, async (signal) => {
    const given = await get(path`groups/${name}/in-flight`, { limit: HELD_MAX }, signal);
    return { ...given, items: given.items.filter(({ standing }) => standing === 'held' || standing === 'delayed') }; // the others only wait for redelivery
  }, { every: 3000 });
  const blocked = useLoaded(() => 0, (signal) => get(path`groups/${name}/blocked-keys`, { limit: HELD_MAX }, signal), { every: 10000 });
  const history = useLoaded(() => 0, (signal) => has('history') && get('history', { figure: 'lag', group: name }, signal), { every: 10000 });
  const delayed = useLoaded(() => 0, async (signal) => has('timers')
    && (await get('timed-messages/counts', {}, signal)).items.find(({ topic }) => topic === '%RETRY%' + name), { every: 5000 });
  const dead = useDeadLetters();
  let firstTopic; // it stays chosen when the lags change, so that a reset keeps its topic

  return () => {
    const data = group.data;
    if (!data) return [head(name), problemBox(group.problem, group.reload) || waiting()];
    const wanted = route.query.topic ?? (firstTopic ??= [...data.topics].sort((a, b) => b.lagMessages - a.lagMessages).find(isWorthShowing)?.topic);
    const topics = data.topics.filter((one) => isWorthShowing(one) || one.topic === wanted);
    const topic = topics.find((one) => one.topic === wanted) || topics[0];
    const left = unresolved(dead, data);
    return [
      head([h('a', { class: 'crumb', href: to(['groups']) }, t('Groups')), h('span', { class: 'crumb' }, ' / '), name], stateOf(data), [
        may('manage', 'group', name) && pauseButtons(data),
        may('manage', 'group', name) && (hasDeliverySettings(data) || data.attributes[HEADER]) && button(t('Edit'), () => changeGroup(data)),
        may('manage', 'group', name) && button(t('Delete'), () => deleteGroup(name), { kind: 'danger' }),
        delayed.data && link(t('{n} delayed retr{n:y|ies}', { n: delayed.data.count }), to(['timed'], { topic: delayed.data.topic }), { class: 'button' }),
        data.deadLetters > 0 && link(left === undefined ? t('Dead letters') : t('{n} dead letter{n:s} to resolve', { n: left }), to(['dead-letters'], { group: name }), { class: 'button' }),
      ]),
      firstProblem(group, lanes, held, blocked, history, delayed),
      h('div', { class: ['split', { stacked: data.kafka?.members > 0 || topic?.partitions?.some(({ broker }) => broker) }] }, [
        h('div', [lagCard(data, topic, topics, history.data, members.data?.items), data.attributes[HEADER] && h(FairKeys, { group: data }), blockedKeys(name, blocked), kafkaCard(data.kafka), settings(data)]),
        h('div', [
          topic && h(Rates, { group: data }),
          topic && may('manage', 'group', name) && h(OffsetReset, { key: topic.topic, group: name, topic: topic.topic, partitions: byNumber(topic.partitions || []) }),
          card(t('Members'), members.data && number(members.data.items.length), ...table(t('Members'), [
            ...(has('members') ? [
              { title: t('Address'), class: 'address', cell: (member) => mono(member.address) },
              data.kafka?.members > 0
                ? { title: t('Client ID'), class: 'wrap', cell: (member) => mono(clientId(member)) }
                : { title: t('Client'), class: 'keep', cell: (member) => clientName(member) },
              { title: t('Assigned'), cell: (member) => holds(member, topics, held.data ? held.data.items : []) },
              { title: t('Connected at'), class: 'keep', cell: (member) => clock(member.since) },
            ] : [{ title: t('Client ID'), class: 'wrap', cell: (member) => mono(member.clientId) }]),
          ], members, { key: (member) => member.clientId + member.address, none: empty(t('No clients connected'), data.consumeEnabled && data.lagMessages > 0 ? t('Start a consumer: the group has a lag of {n} message{n:s}.', { n: data.lagMessages }) : null) })),
          held.data && held.data.items.length > 0 && card(t('In flight'), number(held.data.items.length), ...table(t('In flight'), [
            { title: t('Message'), class: 'keep', cell: messageLink },
            { title: t('Attempts'), num: true, cell: (given) => number(given.attempts) },
            { title: t('Lease expires'), class: 'keep', cell: (given) => clock(given.until) },
            { title: h('span', { class: 'unseen' }, t('Actions')), cell: (given) => may('manage', 'group', name) && button(t('Skip'), () => skipOne(name, given.topic, given), { isSmall: true, kind: 'quiet' }) },
          ], held, { key: (given) => given.topic + given.partition + '-' + given.offset + given.broker })),
          lanes.data && lanes.data.items.length > 0 && card(t('Lanes'), null, ...table(t('Lanes'), [
            { title: t('Lane'), cell: (lane) => lane.lane },
            { title: t('Topic'), cell: (lane) => link(lane.topic, to(['topics', lane.topic])) },
          ], lanes, { key: (lane) => lane.topic + ' ' + lane.lane })),
        ]),
      ]),
    ];
  };
});

/** A retry topic counts towards the group's lag, so it is shown while it has one. */
const isWorthShowing = ({ topic, lagMessages }) => !topic.startsWith('%') || lagMessages > 0;

const messageLink = ({ topic, partition, partitionNumber, offset, broker }) => link(topicLabel(topic) + ' ' + partitionOf({ partitionNumber, partition, broker }) + ' : ' + number(offset),
  to(['topics', topic], { at: partition + '-' + offset + (broker ? '-' + broker : ''), ...onlyPartition({ partitionNumber, partition, broker }), offset }));

function blockedKeys(group, blocked) {
  return blocked.data && blocked.data.items.length > 0 && card(t('Blocked keys'), number(blocked.data.items.length), ...table(t('Blocked keys'), [
    { title: t('Key'), class: 'name', cell: (row) => (row.orderingKey ? mono(row.orderingKey) : '–') },
    { title: t('Message'), class: 'keep', cell: messageLink },
    { title: t('Attempts'), num: true, cell: (row) => number(row.attempts) },
    ...(blocked.data.items.some((row) => row.failure) ? [{ title: t('Error message'), class: 'wrap', cell: (row) => failureOf(row.failure)?.reason }] : []),
    { title: t('Messages waiting'), num: true, cell: (row) => number(row.waiting) },
    { title: h('span', { class: 'unseen' }, t('Actions')), cell: (row) => may('manage', 'group', group) && button(t('Skip'), () => skipOne(group, row.topic, row), { isSmall: true, kind: 'quiet' }) },
  ], blocked, { key: (row) => row.topic + row.partition + '-' + row.offset + row.broker }));
}

/** An HTTP consumer uses changing ports, and is listed by its host. */
const hostOf = (address) => (address || '').replace(/^\[|]?:\d+$/g, '');

/** Pull consumers are assigned partitions; lease consumers hold messages. */
function holds(member, topics, given) {
  const own = member.addresses || [member.address];
  const partitions = topics.flatMap((topic) => topic.partitions || []).filter(({ reader }) => own.includes(reader));
  if (partitions.length > 0 || member.kafkaClientId !== undefined) return t('{n} partition{n:s}', { n: partitions.length });
  return t('{n} message{n:s}', { n: given.filter(({ holder }) => own.includes(member.language === 'HTTP' ? hostOf(holder) : holder)).length });
}

const LANGUAGES = { JAVA: 'Java', CPP: 'C++', DOTNET: '.NET', PYTHON: 'Python', GO: 'Go', RUST: 'Rust', NODE_JS: 'Node.js', PHP: 'PHP', HTTP: 'HTTP', KAFKA: 'Kafka' };
export const clientName = (member) => LANGUAGES[member.language] || member.language;
export const clientId = (member) => member.kafkaClientId || member.clientId;

/** Kafka's consumers read by offset, so retries, ordered and broadcast consumption do not apply to them. */
const isKafkaOnly = (group) => group.kafka?.members === group.members;

function kafkaCard(kafka) {
  return kafka && card(t('Kafka group'), null, h('div', { class: 'pad' }, facts([
    [t('Status'), mono(kafka.state)],
    [t('Group protocol'), mono(kafka.protocol)],
    [t('Assignor'), kafka.assignor ? mono(kafka.assignor) : '–'],
  ])));
}

/** Client ids need not be unique, so the address is shown too. */
function owner({ reader }, members) {
  if (!reader) return '–';
  const member = members?.find((one) => (one.addresses || [one.address]).includes(reader));
  return h('div', [member && mono(clientId(member)), h('div', { class: 'muted' }, reader)]);
}

function lagCard(group, topic, topics, history, members) {
  if (!topic) return card(t('Lag'), null, empty(t('The group has not consumed anything yet'), t('Offsets appear here once a member subscribes to a topic.')));
  const until = Date.now() / 1000;
  const partitions = byNumber(topic.partitions || []).slice(0, PARTITIONS_SHOWN_MAX);
  const most = Math.max(1, ...partitions.map((partition) => partition.lagMessages));
  return card(t('Lag on {topic}', { topic: topicLabel(topic.topic) }),
    t('{n} message{n:s}', { n: topic.lagMessages }) + (topic.lagMessages > 0 ? ' · ' + duration(topic.lagSeconds) : ''),
    topics.length > 1 && h('div', { class: 'pad' }, choice(t('Topic'), topics.map((one) => [one.topic, topicLabel(one.topic) + ' · ' + t('lag {n}', { n: one.lagMessages })]), topic.topic, (value) => change({ topic: value }, { isStep: false }))),
    history && history.items.length > 1 && h(Chart, { height: 150, series: [{ name: t('Lag on all topics'), points: history.items }], from: until - 3600, to: until }),
    ...table(t('Partitions'), [
      { title: t('Partition'), num: true, cell: (row) => link(partitionOf(row), to(['topics', topic.topic], { ...onlyPartition(row), offset: row.offset, order: 'oldest' }), { title: t('View the next message') }) },
      ...ofBrokers({ data: { items: partitions } }),
      ...(group.kafka?.members > 0 ? [{ title: t('Owner'), class: 'wrap', cell: (row) => owner(row, members) }] : []),
      { title: t('Committed offset'), num: true, cell: (row) => (row.offset === undefined ? '–' : number(row.offset)) },
      { title: t('End offset'), num: true, cell: (row) => number(row.endOffset) },
      { title: t('Lag'), num: true, cell: (row) => [row.lagMessages > 0 && bar(row.lagMessages / most, row.lagSeconds >= 300 ? 'bad' : ''), h('span', { class: 'value' }, number(row.lagMessages))] },
      { title: t('Lag time'), num: true, cell: (row) => (row.lagMessages > 0 ? duration(row.lagSeconds) : '–') },
      { title: h('span', { class: 'unseen' }, t('Actions')), cell: (row) => row.lagMessages > 0 && row.offset !== undefined && !group.kafka?.members && may('manage', 'group', group.name)
        && button(t('Skip one'), () => skipOne(group.name, topic.topic, row), { isSmall: true, kind: 'quiet', title: t('Skip the next message, for example one that keeps failing') }) },
    ], { data: { items: partitions, truncated: topic.partitions?.length > partitions.length } }, { key: (row) => row.partition + ' ' + row.broker }));
}

function settings(group) {
  const delivery = isKafkaOnly(group) ? [] : [
    [t('Maximum retries'), t('{n}, unless the consumer sets its own', { n: group.retriesMax })],
    [t('Retry delays'), group.retryDelays.slice(0, group.retriesMax).map(delayText).join(', ') + (group.retriesMax > group.retryDelays.length ? ' …' : '')],
    [t('Ordered consumption'), group.ordered ? t('yes') : t('if the consumer asks for it')],
    [t('Broadcast'), group.broadcastEnabled ? t('allowed') : t('not allowed')],
  ];
  const all = [...delivery, ...Object.entries(group.attributes).filter(([key]) => key !== PAUSE_END).map(([key, value]) => [mono(key), mono(value)])];
  return all.length > 0 && card(t('Settings'), null, h('div', { class: 'pad' }, facts(all)));
}

/** Resets offsets, with a preview of the effect. */
const OffsetReset = defineComponent({
  props: { group: String, topic: String, partitions: Array },
  setup(props) {
    const state = reactive({ target: '', time: localField(new Date(Date.now() - 3600000)), partition: '0', offset: '' });
    const where = path`groups/${props.group}/reset`;

    const plan = useLoaded(() => ({ ...state }), () => {
      const preview = (target, query) => post(where, { topic: props.topic, preview: true, ...target }, query);
      const row = props.partitions[state.partition];
      if (state.target === 'time') return state.time && preview({ time: new Date(state.time).toISOString() });
      if (state.target === 'offset') return state.offset !== '' && preview({ partition: row?.partition, offset: Number(state.offset) }, { broker: row?.broker });
      return state.target && preview({ to: state.target });
    });

    /** Moves to the offsets of the preview. A partition in which the group has passed them since is not moved back. */
    async function move() {
      const { topic, partitions } = plan.data;
      const offsetsOf = (rows) => rows.map(({ partitionNumber, to: offset }) => ({ partitionNumber, offset }));
      const now = await post(where, { topic, offsets: offsetsOf(partitions), preview: true });
      const passed = new Set(now.partitions.filter((row) => row.from > row.to).map(partitionOf));
      const offsets = offsetsOf(partitions.filter((row) => row.from > row.to || !passed.has(partitionOf(row))));
      const done = offsets.length > 0 ? await post(where, { topic, offsets }) : { skipped: 0, again: 0 };
      state.target = '';
      return outcome(done);
    }

    return () => card(t('Reset offsets on {topic}', { topic: topicLabel(props.topic) }), null, h('div', { class: 'pad' }, [
      h('p', { class: 'muted' }, t('Messages between the old and the new offset are skipped or redelivered.')),
      h('div', { class: 'actions left' }, segmented(t('Reset to'),
        [['time', t('Time')], ['latest', t('Latest')], ['earliest', t('Earliest')], ['offset', t('Offset')]],
        state.target, (value) => (state.target = state.target === value ? '' : value))),
      state.target === 'time' && fieldOf({ name: 'time', type: 'datetime-local', step: 1, label: t('Start time'), value: state.time }, state, plan.problem),
      state.target === 'offset' && [
        fieldOf({ name: 'partition', type: 'select', label: t('Partition'), options: props.partitions.map((row, at) => [String(at), partitionOf(row)]) }, state, plan.problem),
        fieldOf({ name: 'offset', type: 'number', min: 0, label: t('New offset') }, state, plan.problem),
      ],
      Boolean(plan.data) && h('div', { role: 'status' }, facts([[t('Effect'), meaning(plan.data, props.group)]])),
      problemBox(plan.problem),
      state.target && h('div', { class: 'actions left' }, [
        h('button', {
          type: 'button', class: plan.data && plan.data.skipped > 0 ? 'danger' : 'primary',
          disabled: plan.isLoading || !plan.data || plan.data.skipped + plan.data.again === 0, onClick: act(move),
        }, plan.data ? verb(plan.data) : t('Reset')),
        button(t('Cancel'), () => (state.target = '')),
      ]),
    ]));
  },
});

function meaning({ skipped, again }, group) {
  if (skipped + again === 0) return t('None: {group} is already at this offset.', { group });
  return [
    skipped > 0 && h('p', [h('b', t('{group} will skip {n} message{n:s}.', { group, n: skipped })), ' ', t('Skipped messages stay in the topic until the retention period ends.')]),
    again > 0 && h('p', h('b', t('{group} will receive {n} message{n:s} again.', { group, n: again }))),
  ];
}

function verb({ skipped, again }) {
  if (skipped > 0) return t('Skip {n} message{n:s}', { n: skipped });
  return again > 0 ? t('Redeliver {n} message{n:s}', { n: again }) : t('Reset');
}

function outcome({ skipped, again }) {
  return [
    (skipped > 0 || again === 0) && t('Skipped {n} message{n:s}', { n: skipped }), again > 0 && t('{n} message{n:s} will be redelivered', { n: again }),
  ].filter(Boolean).join(' · ');
}

function skipOne(group, topic, row) {
  ask({
    title: t('Skip one message in partition {partition}?', placeOf(row)),
    text: t('{group} will skip the message at offset {offset} of {topic}. The message stays in the topic until the retention period ends.', { group, topic: topicLabel(topic), offset: row.offset }),
    isDanger: true,
    action: t('Skip {n} message{n:s}', { n: 1 }),
    async submit() {
      await post(path`groups/${group}/skip`, { topic, partition: row.partition, offset: row.offset }, { broker: row.broker });
      say(t('Skipped {n} message{n:s}', { n: 1 }));
    },
  });
}

function pauseButtons({ name, consumeEnabled }) {
  const command = (what, notice) => act(() => post(path`groups/${name}/${what}`).then(() => notice));
  return [
    consumeEnabled ? button(t('Pause'), command('pause', t('Paused {name}', { name }))) : button(t('Resume'), command('resume', t('Resumed {name}', { name })), { kind: 'primary' }),
    button(t('Pause for…'), () => pauseFor(name)),
  ];
}

function pauseFor(name) {
  ask({
    title: t('Pause {name}', { name }),
    text: t('The group receives no messages, and its lag grows. After this time, it resumes by itself.'),
    fields: [{ name: 'duration', label: t('Duration'), value: '30m', placeholder: '30m', isRequired: true, needsUnit: true }],
    action: t('Pause'),
    async submit(values) {
      await post(path`groups/${name}/pause`, values);
      say(t('Paused {name}', { name }));
    },
  });
}

/** An empty group may be about to change its protocol. */
const hasDeliverySettings = (group) => group.members === 0 || !isKafkaOnly(group);

function changeGroup(group) {
  const hasDelivery = hasDeliverySettings(group);
  ask({
    title: t('Edit {name}', { name: group.name }),
    fields: [
      ...(hasDelivery ? [
        ...policyFields(group),
        { name: 'broadcastEnabled', needs: 'settings', type: 'checkbox', value: group.broadcastEnabled, label: t('Allow broadcast consumption') },
        { name: 'ordered', type: 'checkbox', value: group.ordered, label: t('Ordered consumption') },
      ] : []),
      ...(hasDelivery || group.attributes[HEADER] ? fairFields(group) : []),
    ],
    action: t('Save'),
    async submit(values, edited) {
      await put(path`groups/${group.name}`, { ...withFairAttributes(group, edited), ...policy(edited) }, { isNew: false });
      say(t('Saved {name}', { name: group.name }));
    },
  });
}

async function deleteGroup(name) {
  const plan = await get(path`groups/${name}/plans/delete`);
  ask({
    title: t('Delete {name}?', { name }),
    text: t('This deletes the group’s committed offsets ({n} unconsumed message{n:s}). Its dead letters are kept.', { n: plan.unconsumed }),
    typed: name,
    isDanger: true,
    action: t('Delete group'),
    async submit() {
      const { lagMessages } = await del(path`groups/${name}`);
      say(t('Deleted {name}, which had a lag of {n} message{n:s}', { name, n: lagMessages }));
      go(['groups']);
    },
  });
}
