// One group: how far it is, who belongs to it, and where it goes on.
import { defineComponent, h, reactive, watch } from '../lib/vue.js';
import { del, get, path, post, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { change, go, route, to } from '../core/route.js';
import { duration, localField, number, t } from '../core/text.js';
import { bar, button, card, clock, empty, facts, head, link, mono, problemBox, segmented, waiting } from '../parts/basics.js';
import { Chart } from '../parts/chart.js';
import { ask, fieldOf, say } from '../parts/dialog.js';
import { ofBrokers, table } from '../parts/table.js';
import { delayText, policy, policyFields, stateOf } from './groups.js';

const PARTITIONS_SHOWN_MAX = 200;
const HELD_MAX = 50;

export const Group = defineComponent(() => {
  const name = route.parts[1];
  const group = useLoaded(() => 0, (signal) => get(path`groups/${name}`, {}, signal), { every: 3000 });
  const members = useLoaded(() => 0, (signal) => get(path`groups/${name}/members`, {}, signal), { every: 5000 });
  const lanes = useLoaded(() => 0, (signal) => get(path`groups/${name}/lanes`, {}, signal), { every: 10000 });
  const held = useLoaded(() => 0, async (signal) => {
    const given = await get(path`groups/${name}/in-flight`, { limit: HELD_MAX }, signal);
    return { items: given.items.filter(({ standing }) => standing === 'held' || standing === 'delayed') }; // others only wait again
  }, { every: 3000 });
  const history = useLoaded(() => 0, (signal) => get('history', { figure: 'lag', group: name }, signal), { every: 10000 });

  return () => {
    const data = group.data;
    if (!data) return [head(name), problemBox(group.problem, group.reload) || waiting()];
    const topics = data.topics.filter(({ topic }) => !topic.startsWith('%'));
    const topic = topics.find((one) => one.topic === route.query.topic) || [...topics].sort((a, b) => b.lagMessages - a.lagMessages)[0];
    return [
      head([h('a', { class: 'crumb', href: to(['groups']) }, t('Groups')), h('span', { class: 'crumb' }, ' / '), name], stateOf(data), [
        button(t('Change'), () => changeGroup(data, group.reload)),
        button(t('Delete'), () => deleteGroup(data), { kind: 'danger' }),
        data.deadLetters > 0 && link(t('{n} dead letter{n:s}', { n: data.deadLetters }), to(['dead-letters'], { group: name }), { class: 'button' }),
      ]),
      problemBox(group.problem, group.reload),
      h('div', { class: 'split' }, [
        h('div', [waitingCard(data, topic, topics, history.data), settings(data)]),
        h('div', [
          topic && h(Place, { key: topic.topic, group: name, topic: topic.topic, partitions: topic.partitions || [], onMoved: group.reload }),
          card(t('Members'), members.data && (members.data.items.length ? number(members.data.items.length) : t('none now')), ...table(t('Members'), [
            { title: t('Address'), cell: (member) => mono(member.address) },
            { title: t('Client'), class: 'keep', cell: (member) => clientName(member) },
            { title: t('Holds'), cell: (member) => holds(member, topics, held.data ? held.data.items : []) },
            { title: t('Since'), optional: true, class: 'keep', cell: (member) => clock(member.since) },
          ], members, { key: (member) => member.clientId + member.address, none: empty(t('Nobody is connected'), data.lagMessages > 0 ? t('Start a consumer of this group: {n} message{n:s} {n:waits|wait} for it.', { n: data.lagMessages }) : null) })),
          held.data && held.data.items.length > 0 && card(t('What members hold'), number(held.data.items.length), ...table(t('What members hold'), [
            { title: t('Message'), class: 'keep', cell: (given) => link(given.topic + ' ' + given.partition + ' : ' + number(given.offset), to(['topics', given.topic], { at: given.partition + '-' + given.offset + (given.broker ? '-' + given.broker : ''), partition: given.partition, broker: given.broker, offset: given.offset })) },
            { title: t('Attempts'), num: true, cell: (given) => number(given.attempts) },
            { title: t('Until'), optional: true, class: 'keep', cell: (given) => clock(given.until) },
            { title: h('span', { class: 'unseen' }, t('What can be done')), cell: (given) => button(t('Skip'), () => skipOne(name, given.topic, given), { isSmall: true, kind: 'quiet' }) },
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

/** An HTTP consumer uses changing ports, and is listed by its host. */
const hostOf = (address) => (address || '').replace(/^\[|]?:\d+$/g, '');

/** Members that read by offset have partitions, the others messages for a time. */
function holds(member, topics, given) {
  const own = member.addresses || [member.address];
  const partitions = topics.flatMap((topic) => topic.partitions || []).filter(({ reader }) => own.includes(reader));
  if (partitions.length > 0) return t('{n} partition{n:s}', { n: partitions.length });
  return t('{n} message{n:s}', { n: given.filter(({ holder }) => own.includes(member.language === 'HTTP' ? hostOf(holder) : holder)).length });
}

const LANGUAGES = { JAVA: 'Java', CPP: 'C++', DOTNET: '.NET', PYTHON: 'Python', GO: 'Go', RUST: 'Rust', NODE_JS: 'Node.js', PHP: 'PHP', HTTP: 'HTTP' };
export const clientName = (member) => LANGUAGES[member.language] || member.language;

function waitingCard(group, topic, topics, history) {
  if (!topic) return card(t('Waiting'), null, empty(t('The group has not consumed anything yet'), t('Once a member subscribes to a topic, its progress is shown here.')));
  const until = Date.now() / 1000;
  const partitions = (topic.partitions || []).slice(0, PARTITIONS_SHOWN_MAX);
  const most = Math.max(1, ...partitions.map((partition) => partition.lagMessages));
  return card(t('Waiting on {topic}', { topic: topic.topic }),
    t('{n} message{n:s}', { n: topic.lagMessages }) + (topic.lagMessages > 0 ? ' · ' + duration(topic.lagSeconds) : ''),
    topics.length > 1 && h('div', { class: 'pad' }, segmented(t('Topic'), topics.slice(0, 6).map((one) => [one.topic, one.topic + ' ' + number(one.lagMessages)]), topic.topic, (value) => change({ topic: value }, { isStep: false }))),
    history && history.items.length > 1 && h(Chart, { height: 150, series: [{ name: t('waiting'), points: history.items }], from: until - 3600, to: until }),
    ...table(t('Partitions'), [
      { title: t('Partition'), num: true, cell: (row) => link(number(row.partition), to(['topics', topic.topic], { partition: row.partition, broker: row.broker, offset: row.offset, order: 'oldest' }), { title: t('Show the message that comes next') }) },
      ...ofBrokers({ data: { items: partitions } }),
      { title: t('Done up to'), num: true, optional: true, cell: (row) => (row.offset === undefined ? '–' : number(row.offset)) },
      { title: t('End'), num: true, optional: true, cell: (row) => number(row.endOffset) },
      { title: t('Waiting'), num: true, cell: (row) => [row.lagMessages > 0 && bar(row.lagMessages / most, row.lagSeconds >= 300 ? 'bad' : ''), h('span', { class: 'value' }, number(row.lagMessages))] },
      { title: t('Oldest'), num: true, cell: (row) => (row.lagMessages > 0 ? duration(row.lagSeconds) : '–') },
      { title: h('span', { class: 'unseen' }, t('What can be done')), cell: (row) => row.lagMessages > 0 && row.offset !== undefined
        && button(t('Skip one'), () => skipOne(group.name, topic.topic, row), { isSmall: true, kind: 'quiet', title: t('Leave out the message that comes next, for example because consumers fail on it') }) },
    ], { data: { items: partitions } }, { key: (row) => row.partition + ' ' + row.broker }));
}

function settings(group) {
  return card(t('Settings'), null, h('div', { class: 'pad' }, facts([
    [t('Retries'), number(group.retriesMax)],
    [t('Wait before each'), group.retryDelays.map(delayText).join(', ') + (group.retriesMax > group.retryDelays.length ? ' …' : '')],
    [t('In order'), group.ordered ? t('yes') : t('no')],
    [t('Each member gets all'), group.broadcastEnabled ? t('allowed') : t('not allowed')],
    ...Object.entries(group.attributes).map(([key, value]) => [mono(key), mono(value)]),
  ])));
}

/** Where the group goes on: says what that means before it is done. */
const Place = defineComponent({
  props: { group: String, topic: String, partitions: Array },
  emits: ['moved'],
  setup(props, { emit }) {
    const state = reactive({
      way: '', time: localField(new Date(Date.now() - 3600000)), partition: '0', offset: '', preview: null, problem: null, isBusy: false,
    });

    function wanted(preview) {
      const body = { topic: props.topic, preview };
      if (state.way === 'time') body.time = new Date(state.time).toISOString();
      else if (state.way === 'offset') Object.assign(body, { partition: Number(props.partitions[state.partition]?.partition), offset: Number(state.offset) });
      else body.to = state.way;
      return body;
    }
    const broker = () => (state.way === 'offset' ? props.partitions[state.partition]?.broker : undefined);
    const isReady = () => state.way && (state.way !== 'time' || state.time) && (state.way !== 'offset' || state.offset !== '');

    let round = 0;
    async function look() {
      const mine = ++round;
      state.problem = null;
      if (!isReady()) {
        state.preview = null;
        return;
      }
      try {
        const preview = await post(path`groups/${props.group}/reset`, wanted(true), { broker: broker() });
        if (mine === round) state.preview = preview;
      } catch (failure) {
        if (mine === round) Object.assign(state, { problem: failure, preview: null });
      }
    }
    watch(() => [state.way, state.time, state.partition, state.offset], look);

    async function move() {
      state.isBusy = true;
      try {
        const done = await post(path`groups/${props.group}/reset`, wanted(false), { broker: broker() });
        say(outcome(done));
        state.way = '';
        emit('moved');
      } catch (failure) {
        state.problem = failure;
      } finally {
        state.isBusy = false;
      }
    }

    return () => card(t('Move its position on {topic}', { topic: props.topic }), null, h('div', { class: 'pad' }, [
      h('p', { class: 'muted' }, t('Messages between the old and the new place are skipped, or come again.')),
      h('div', { class: 'actions left' }, segmented(t('Where to'),
        [['time', t('To a time')], ['latest', t('To the newest')], ['earliest', t('To the oldest')], ['offset', t('By partition')]],
        state.way, (value) => (state.way = state.way === value ? '' : value))),
      state.way === 'time' && fieldOf({ name: 'time', type: 'datetime-local', step: 1, label: t('With the first message stored from'), value: state.time }, state, state.problem),
      state.way === 'offset' && [
        fieldOf({ name: 'partition', type: 'select', label: t('Partition'), options: props.partitions.map(({ partition, broker: name }, at) => [String(at), number(partition) + (name ? ' · ' + name : '')]) }, state, state.problem),
        fieldOf({ name: 'offset', type: 'number', min: 0, label: t('With the message at this offset') }, state, state.problem),
      ],
      state.preview && h('div', { role: 'status' }, facts([[t('That means'), meaning(state.preview, props.group)]])),
      problemBox(state.problem),
      state.way && h('div', { class: 'actions left' }, [
        h('button', {
          type: 'button', class: state.preview && state.preview.skipped > 0 ? 'danger' : 'primary',
          disabled: state.isBusy || !state.preview || state.preview.skipped + state.preview.again === 0, onClick: move,
        }, state.preview ? verb(state.preview) : t('Move')),
        button(t('Cancel'), () => (state.way = '')),
      ]),
    ]));
  },
});

function meaning({ skipped, again }, group) {
  if (skipped + again === 0) return t('Nothing changes: {group} is there already.', { group });
  return [
    skipped > 0 && h('p', [h('b', t('{n} message{n:s} {n:is|are} never handled', { n: skipped })), ' ', t('by {group}. They stay in the topic until their time is over.', { group })]),
    again > 0 && h('p', [h('b', t('{n} message{n:s} {n:comes|come} again', { n: again })), ' ', t('although {group} was done with them.', { group })]),
  ];
}

function verb({ skipped, again }) {
  if (skipped > 0) return t('Skip {n} message{n:s}', { n: skipped });
  return again > 0 ? t('Handle {n} message{n:s} again', { n: again }) : t('Move');
}

function outcome({ skipped, again }) {
  return skipped > 0 ? t('{n} message{n:s} skipped', { n: skipped }) : t('{n} message{n:s} will come again', { n: again });
}

function skipOne(group, topic, row) {
  ask({
    title: t('Skip one message of partition {partition}?', row),
    text: t('{group} never handles the message at offset {offset} of {topic}. It stays in the topic until its time is over.', { group, topic, offset: row.offset }),
    isDanger: true,
    action: t('Skip {n} message{n:s}', { n: 1 }),
    async submit() {
      await post(path`groups/${group}/skip`, { topic, partition: row.partition, offset: row.offset }, { broker: row.broker });
      say(t('{n} message{n:s} skipped', { n: 1 }));
    },
  });
}

function changeGroup(group, reload) {
  ask({
    title: t('Change {name}', { name: group.name }),
    fields: [
      { name: 'consumeEnabled', type: 'checkbox', value: group.consumeEnabled, label: t('Members get messages'), hint: t('Switched off, messages wait until it is on again.') },
      ...policyFields(group),
      { name: 'broadcastEnabled', type: 'checkbox', value: group.broadcastEnabled, label: t('Each member may get all messages') },
      { name: 'ordered', type: 'checkbox', value: group.ordered, label: t('Consumes in order') },
    ],
    action: t('Save'),
    async submit(values) {
      await put(path`groups/${group.name}`, { ...policy(values), consumeEnabled: values.consumeEnabled, broadcastEnabled: values.broadcastEnabled, ordered: values.ordered });
      say(t('{name} is changed', { name: group.name }));
      reload();
    },
  });
}

function deleteGroup(group) {
  ask({
    title: t('Delete {name}?', { name: group.name }),
    text: t('Its progress is lost: {n} message{n:s} {n:waits|wait} for it. Its dead letters stay. A consumer that connects later begins anew.', { n: group.lagMessages }),
    typed: group.name,
    isDanger: true,
    action: t('Delete the group'),
    async submit() {
      await del(path`groups/${group.name}`);
      say(t('{name} is deleted', { name: group.name }));
      go(['groups']);
    },
  });
}
