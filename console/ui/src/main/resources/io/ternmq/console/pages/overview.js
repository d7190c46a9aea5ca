// The overview: problems, stats, charts, and the busiest topics and groups.
import { defineComponent, h } from '../lib/vue.js';
import { get } from '../core/api.js';
import { problems, stats, useLoaded } from '../core/load.js';
import { withoutSystemGroups } from '../core/names.js';
import { change, route, to } from '../core/route.js';
import { has, hasRole } from '../core/session.js';
import { bytes, duration, number, percent, rate, t } from '../core/text.js';
import { button, card, copy, firstProblem, head, link, noneVisible, segmented } from '../parts/basics.js';
import { Chart, legend, spark } from '../parts/chart.js';
import { say } from '../parts/dialog.js';
import { Problems } from '../parts/problems.js';
import { Storage } from '../parts/storage.js';
import { table } from '../parts/table.js';
import { stateOf } from './groups.js';
import { mayCreate } from './topics.js';

const SPANS = { hour: 3600, day: 86400, month: 30 * 86400 };
const ROWS = 8;

/** `pages` names the pages to which a problem may link. */
export const Overview = defineComponent((props) => {
  const chosen = () => (route.query.span in SPANS ? route.query.span : 'hour');
  const isReader = hasRole('reader'); // other users see only their own problems, topics and groups
  const host = useLoaded(() => 0, (signal) => isReader && get('host', {}, signal), { every: 30000 });
  const history = useLoaded(chosen, async (signal) => {
    if (!isReader || !has('history')) return null;
    const figures = ['sent', 'given', 'lag'];
    const answers = await Promise.all(figures.map((figure) => get('history', { figure, span: chosen() }, signal)));
    const until = Date.now() / 1000;
    const from = until - SPANS[chosen()];
    const points = answers.map(({ items }) => items.filter((point) => Date.parse(point.time) / 1000 >= from));
    return { from, until, sent: points[0], given: points[1], lag: points[2] };
  }, { every: 10000 });
  const topics = useLoaded(() => 0, (signal) => get('topics', { sort: 'rate', limit: ROWS }, signal), { every: 5000 });
  const flows = useLoaded(() => (topics.data ? topics.data.items.map(({ name }) => name) : []), async (signal) => {
    const names = topics.data && has('history') ? topics.data.items.map(({ name }) => name) : [];
    const answers = await Promise.all(names.map((topic) => get('history', { figure: 'sent', topic }, signal)));
    return Object.fromEntries(names.map((name, at) => [name, answers[at].items]));
  }, { every: 30000 });
  const groups = useLoaded(() => 0, (signal) => get('groups', { sort: 'lag', limit: ROWS }, signal).then(withoutSystemGroups), { every: 5000 });

  return () => {
    const now = stats.value;
    const isNew = now && now.topics === 0 && now.sentMessages === 0;
    return [
      head(t('Overview'), null, isNew || !isReader || !has('history') ? null : segmented(t('Time range'),
        [['hour', t('1 h')], ['day', t('24 h')], ['month', t('30 d')]], chosen(), (value) => change({ span: value }, { isStep: false }))),
      h(Problems, { problems: problems.value, pages: props.pages }),
      firstProblem(host, history, flows),
      isNew ? firstSteps() : [
        isReader && figures(now, host.data),
        isReader && has('history') && charts(history.data),
        h('div', { class: 'grid two' }, [
          card(t('Busiest topics'), link(t('All topics'), to(['topics'])), ...busiest(topics, flows.data || {})),
          card(t('Groups with the most lag'), link(t('All groups'), to(['groups'])), ...furthest(groups)),
        ]),
        isReader && h(Storage),
      ],
    ];
  };
}, { props: { pages: Array } });

function figures(now, host) {
  if (!now) return h('div', { class: 'grid figures' }, [1, 2, 3, 4, 5].map(() => h('div', { class: 'card figure' }, [h('small', '\u00a0'), h('b', '–'), h('small', '\u00a0')])));
  const full = host ? 1 - host.diskFreeBytes / host.diskBytes : 0;
  return h('div', { class: 'grid figures' }, [
    figure(t('Messages in'), rate(now.sentPerSecond), t('/s'), t('{n} since startup', { n: now.sentMessages }), to(['topics'], { sort: 'rate' })),
    figure(t('Messages out'), rate(now.givenPerSecond), t('/s'), t('to {n} group{n:s}', { n: now.groups }), to(['groups'])),
    figure(t('Lag'), number(now.lagMessages), '', now.lagMessages > 0 ? t('oldest message: {time}', { time: duration(now.oldestWaitingSeconds) }) : t('No group is lagging'), to(['groups'], { sort: 'lag' })),
    has('settings') && figure(t('Disk'), host ? percent(full) : '–', '', host ? t('{free} free', { free: bytes(host.diskFreeBytes) }) : '', to(['settings'])),
    figure(t('Memory'), host ? percent(host.heapUsedBytes / host.heapBytes) : '–', '', host ? t('of {all}', { all: bytes(host.heapBytes) }) : '', to(['settings'])),
  ]);
}

function figure(name, value, unit, more, href) {
  return h('a', { class: 'card figure', href, key: name }, [h('small', name), h('b', [value, h('small', unit)]), h('small', more)]);
}

function charts(data) {
  if (!data) return h('div', { class: 'grid two' }, [1, 2].map(() => h('section', { class: 'card', style: { height: '252px' } })));
  const flow = [{ name: t('In'), points: data.sent }, { name: t('Out'), points: data.given }];
  const lag = [{ name: t('Lag'), points: data.lag }];
  return h('div', { class: 'grid two' }, [
    card(t('Messages per second'), legend(flow), h(Chart, { series: flow, from: data.from, to: data.until })),
    card(t('Lag in messages'), null, h(Chart, { series: lag, from: data.from, to: data.until })),
  ]);
}

function busiest(topics, flows) {
  return table(t('Busiest topics'), [
    { title: t('Topic'), class: 'name', cell: (topic) => link(topic.name, to(['topics', topic.name])) },
    { title: t('In/s'), num: true, cell: (topic) => rate(topic.sentPerSecond) },
    ...(has('history') ? [{ title: t('Last hour'), cell: (topic) => spark(flows[topic.name]) }] : []),
    { title: t('Size'), num: true, cell: (topic) => bytes(topic.bytes) },
    { title: t('Lag'), num: true, cell: (topic) => number(topic.waiting) },
  ], topics, { key: (topic) => topic.name, none: noneVisible(t('No topics')) });
}

function furthest(groups) {
  return table(t('Groups with the most lag'), [
    { title: t('Group'), class: 'name', cell: (group) => link(group.name, to(['groups', group.name])) },
    { title: t('Members'), num: true, cell: (group) => (!group.consumeEnabled || (group.members === 0 && group.lagMessages > 0) ? stateOf(group) : number(group.members)) },
    { title: t('Lag'), num: true, cell: (group) => number(group.lagMessages) },
    { title: t('Lag time'), num: true, cell: (group) => (group.lagMessages > 0 ? duration(group.lagSeconds) : '–') },
  ], groups, { key: (group) => group.name, none: noneVisible(t('No groups')) });
}

function firstSteps() {
  const address = location.origin + location.pathname.replace(/\/$/, '');
  const send = 'curl ' + address + '/api/v1/topics/orders/messages -d "two books"';
  const take = 'curl -X POST "' + address + '/api/v1/groups/billing/take?topic=orders&wait=10s"';
  return card(t('Send the first message'), null, h('div', { class: 'pad' }, [
    h('p', { class: 'muted' }, t('The server has no topics yet. Send a message and receive it with these commands:')),
    [send, take].map((command) => h('div', { class: 'command' }, [
      h('pre', command), button(t('Copy'), async () => { await copy(command); say(t('Copied')); }, { isSmall: true }),
    ])),
    h('p', { class: 'muted' }, [
      has('settings') && t('RocketMQ clients work without changes.'), ' ',
      mayCreate() && link(t('Create topic'), to(['topics'], { new: 1 })),
    ]),
  ]));
}
