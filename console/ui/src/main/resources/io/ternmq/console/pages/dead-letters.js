// Dead letters: count, browse, retry, redrive, discard and purge.
import { defineComponent, h, reactive, watch } from '../lib/vue.js';
import { del, get, path, post } from '../core/api.js';
import { propertyChanges } from '../core/editing.js';
import { search, useLoaded } from '../core/load.js';
import { failureOf, keyOf } from '../core/message.js';
import { change, route, to } from '../core/route.js';
import { hasRole, may, mayRepair } from '../core/session.js';
import { fullTime, number, phrase, t } from '../core/text.js';
import { button, card, choice, clock, empty, head, link, mono, noneVisible, problemBox, tag, waiting } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { exportMessages } from '../parts/export.js';
import { filterChoice, filterField } from '../parts/filter.js';
import { jobCard, useJobs } from '../parts/jobs.js';
import { messageFields } from '../parts/send.js';
import { pager, table } from '../parts/table.js';
import { messageView } from './messages.js';

const COUNTED_AT_ONCE_MAX = 10000;
const OTHERS_SHOWN_MAX = 20;
const RETRY = {
  route: 'retry', verb: phrase('Retry'), edit: phrase('Edit and retry'), action: phrase('Retry {n} message{n:s}'),
  some: phrase('Retry {n} message{n:s}?'), all: phrase('Retry {n} dead letter{n:s} of {group}?'),
};
const REDRIVE = {
  route: 'redrive', verb: phrase('Redrive'), edit: phrase('Edit and redrive'), action: phrase('Redrive {n} message{n:s}'),
  some: phrase('Redrive {n} message{n:s}?'), all: phrase('Redrive {n} dead letter{n:s} of {group}?'),
};
const DISCARD = {
  route: 'discard', action: phrase('Discard {n} message{n:s}'),
  some: phrase('Discard {n} message{n:s}?'), all: phrase('Discard {n} dead letter{n:s} of {group}?'),
};
const CAUSES_SHOWN_MAX = 8;
const NO_FILTER = { error: '', 'exact-error': '', topic: '', key: '', 'ordering-key': '', text: '', sql: '', from: '', to: '', left: '', cursor: '' };
const instant = (local) => (local && !Number.isNaN(Date.parse(local)) ? new Date(local).toISOString() : undefined);
/** The one filter of the list, the counts, the export and the actions on many dead letters. */
function filters() {
  const { error, topic, key, text, sql, from, to: end } = route.query;
  const exact = route.query['exact-error'];
  return { ...(exact ? { 'exact-error': exact } : { error }), topic, key, 'ordering-key': route.query['ordering-key'], text, sql, from: instant(from), to: instant(end) };
}
const isFiltered = () => Object.values(filters()).some(Boolean);
const planOf = (group, more, signal) => get('dead-letters/plan', { group, ...more }, signal);
const load = (group, id, signal) => get(path`groups/${group}/dead-letters/${id}`, {}, signal);
const mayRedrive = (dead) => may('send', 'topic', dead.originTopic);
const failure = (dead) => failureOf(dead.reason) || {};
const reasonOf = (dead) => failure(dead).reason;

export const DeadLetters = defineComponent(() => {
  const groups = useLoaded(() => 0, (signal) => get('dead-letters', {}, signal), { every: 5000 });
  /** Only a reader may list the dead letters of all groups at once. */
  const group = () => route.query.group || (hasRole('reader') && groups.data?.items.length !== 1 ? undefined : groups.data?.items[0]?.group);
  const current = () => groups.data?.items.find((one) => one.group === group());
  const hasAny = () => Boolean(group() ? current() : groups.data?.items.length);
  const jobs = useJobs();
  const lastEnded = () => jobs.data?.items.filter((job) => job.state !== 'running').map((job) => job.id).join();
  watch(lastEnded, (now, before) => before !== undefined && [groups, list].forEach((one) => one.reload({ isQuiet: true })));
  const list = useLoaded(() => [group(), hasAny(), filters(), route.query.left, route.query.cursor], (signal, previous, show) => (hasAny()
    ? search('dead-letters/messages', { group: group(), ...filters(), left: route.query.left, cursor: route.query.cursor }, signal, show) : { items: [] }), { every: 5000 });
  // Counting reads every unresolved dead letter, so a large number is counted again only when it has changed by some percent.
  const amount = ({ count, left }) => (left > COUNTED_AT_ONCE_MAX ? left.toPrecision(2) : [count, left]);
  const counts = useLoaded(() => current() && [group(), amount(current()), filters(), lastEnded()], (signal) => current() && planOf(group(), filters(), signal));
  const chosen = reactive(new Map());
  watch(() => JSON.stringify([route.query.group, route.query.left, filters()]), () => chosen.clear());

  function selection() {
    if (chosen.size === 0) return null;
    const letters = [...chosen.values()];
    const action = (way, label, kind) => button(label, () => resend(way, letters, () => chosen.clear()), { kind, isSmall: true });
    return h('div', { class: 'selection' }, [
      h('b', t('{n} selected', { n: chosen.size })),
      action(RETRY, t('Retry'), 'primary'),
      letters.every(mayRedrive) && action(REDRIVE, t('Redrive')),
      letters.some((dead) => !dead.redriven) && action(DISCARD, t('Discard')),
      button(t('Clear selection'), () => chosen.clear(), { isSmall: true }),
    ]);
  }

  return () => {
    const summaries = groups.data ? groups.data.items : null;
    if (!summaries) return [head(t('Dead letters')), problemBox(groups.problem, groups.reload) || waiting()];
    if (summaries.length === 0) {
      return [head(t('Dead letters')), card(null, null, noneVisible(t('No dead letters'), t('Messages that fail all their retries appear here.'))), jobCard(jobs)];
    }
    const summary = current();
    const mayAct = summary && mayRepair(summary.group);
    const left = isFiltered() ? counts.data?.count ?? 0 : summary?.left;
    const { at, of = group() } = route.query;
    const isOpen = Boolean(at && of);
    // The counts are above the list, and would move its rows from under the mouse.
    const awaitsCounts = summary?.left <= COUNTED_AT_ONCE_MAX && !counts.data && !counts.problem;
    return [
      head(t('Dead letters'), chooser(summaries, group()), [
        button(t('Export'), () => exportMessages('dead-letters/export', { group: group(), ...filters(), left: route.query.left })),
        mayAct && !isFiltered() && !route.query.left && button(t('Purge'), () => purge(summary.group), { kind: 'danger' }),
        mayAct && button(t('Discard all'), () => resendAll(DISCARD, summary.group), { isDisabled: left === 0 }),
        mayAct && may('send', 'topic') && button(t('Redrive all'), () => resendAll(REDRIVE, summary.group), { isDisabled: left === 0 }),
        mayAct && button(t('Retry all ({n})', { n: left }), () => resendAll(RETRY, summary.group), { kind: 'primary', isDisabled: left === 0 }),
      ]),
      problemBox(groups.problem, groups.reload),
      mayRepair(group()) && h('p', { class: 'muted lead' }, t('Retry delivers a message again to its own group only. Redrive publishes it to its topic, for every group.')),
      h('div', { class: 'filters' }, [
        route.query['exact-error'] ? filterChoice(t('Error is'), 'exact-error', [['', t('All')]]) : filterField(t('Error contains'), 'error', { isWide: true }),
        filterField(t('Original topic'), 'topic'),
        filterField(t('Key'), 'key'),
        filterField(t('Ordering key'), 'ordering-key'),
        filterField(t('Body contains'), 'text', { isWide: true }),
        filterField(t('SQL filter'), 'sql', { isWide: true, placeholder: "region = 'north'" }),
        filterField(t('Start time'), 'from', { type: 'datetime-local' }),
        filterField(t('End time'), 'to', { type: 'datetime-local' }),
        filterChoice(t('Status'), 'left', [['', t('All')], ['true', t('Unresolved')]]),
      ]),
      summary && causes(counts),
      h('div', { class: ['split wide-list', { choosing: isOpen }] }, [
        h('div', { class: 'list' }, card(null, null, selection(), ...table(t('Dead letters'), columns(chosen, summaries.length > 1 && !group()), awaitsCounts ? {} : list, {
          key: (one) => one.message.offsetId, chosen: (one) => one.message.offsetId === at, foot: pager(list),
          none: empty(route.query.cursor ? t('No further matches') : t('No matching dead letters'), null, button(t('Show all'), () => change(NO_FILTER))),
        }))),
        h('div', { class: 'side' }, [
          jobCard(jobs),
          isOpen && h(Chosen, { key: at, group: of, id: at }),
        ]),
      ]),
    ];
  };
});

/** It is loaded by itself, because new dead letters push it off the list's page. */
const Chosen = defineComponent((props) => {
  const dead = useLoaded(() => 0, (signal) => load(props.group, props.id, signal), { every: 5000 });
  return () => h('section', { class: 'card detail', 'aria-label': t('Message') }, [
    h('p', { class: 'back' }, link('← ' + t('Back to list'), to(route.parts, { ...route.query, at: '', of: '' }))),
    problemBox(dead.problem, dead.reload) || (dead.data ? deadView(dead.data) : waiting()),
  ]);
}, { props: ['group', 'id'] });

/** The unresolved dead letters by error and topic. A click filters by one of them. */
function causes(counts) {
  const all = counts.data?.causes || [];
  const unreported = route.query.sql ? `(${route.query.sql}) AND FAILURE IS NULL` : 'FAILURE IS NULL';
  const select = ({ error, topic }) => change({ error: '', ...(error ? { 'exact-error': error } : { sql: unreported }), topic: topic || '', cursor: '', at: '' });
  return problemBox(counts.problem, counts.reload) || (all.length > 0 && card(t('Unresolved, by error'), null, h('ul', { class: 'outcomes pad' }, [
    ...all.slice(0, CAUSES_SHOWN_MAX).map((cause) => h('li', { class: 'wrap' }, [
      h('b', number(cause.count)), ' · ', cause.topic || '–', ' · ', cause.error ?? t('other errors'), cause.error === '' && t('not reported'), ' ',
      typeof cause.error === 'string' && button(t('Show only these'), () => select(cause), { isSmall: true }),
    ])),
    all.length > CAUSES_SHOWN_MAX && h('li', { class: 'muted' }, t('The list is cut off. There may be more.')),
  ])));
}

function chooser(summaries, name = '') {
  const choose = (value) => change({ group: value, at: '', cursor: '' });
  const label = (text, n) => text + ' · ' + t('{n} unresolved', { n });
  const all = ['', label(t('All'), summaries.reduce((sum, { left }) => sum + left, 0))];
  const options = [...(summaries.length > 1 && hasRole('reader') ? [all] : []), ...summaries.map(({ group, left }) => [group, label(group, left)])];
  return choice(t('Group'), options.some(([value]) => value === name) ? options : [...options, [name, label(name, 0)]], name, choose);
}

function columns(chosen, withGroup) {
  return [
    mayRepair() && { title: h('span', { class: 'unseen' }, t('Select')), class: 'box', cell: (dead) => mayRepair(dead.group) && h('input', {
      type: 'checkbox', checked: chosen.has(dead.message.offsetId), 'aria-label': t('Select {key}', { key: keyOf(dead.message) || dead.message.id }),
      onChange: (event) => (event.target.checked ? chosen.set(dead.message.offsetId, dead) : chosen.delete(dead.message.offsetId)),
    }) },
    { title: t('Dead-lettered at'), class: 'keep', cell: (dead) => h('a', { href: to(route.parts, { ...route.query, at: dead.message.offsetId, of: dead.group }) }, clock(dead.message.stored)) },
    withGroup && { title: t('Group'), class: 'name secondary', cell: (dead) => dead.group },
    { title: t('Topic'), class: 'name secondary', cell: (dead) => (dead.originTopic ? link(dead.originTopic, to(['topics', dead.originTopic])) : '–') },
    { title: t('Key'), class: 'name', cell: (dead) => (keyOf(dead.message) ? mono(keyOf(dead.message)) : '–') },
    { title: t('Error message'), class: 'text', cell: (dead) => reasonOf(dead) || h('span', { class: 'muted' }, t('not reported')) },
    { title: t('Retries'), num: true, class: 'secondary', cell: (dead) => (dead.message.attempts > 0 ? number(dead.message.attempts) : '–') },
    { title: h('span', { class: 'unseen' }, t('Resolved')), class: 'keep', cell: (dead) => dead.redriven && tag(t('resolved'), 'good') },
  ].filter(Boolean);
}

function deadView(dead) {
  return messageView(dead.message, dead.message.topic, {
    actions: !mayRepair(dead.group) ? [] : [
      button(t('Retry'), () => resend(RETRY, [dead]), { kind: 'primary', isSmall: true }),
      button(t('Edit and retry'), () => edit(RETRY, dead), { isSmall: true }),
      mayRedrive(dead) && button(t('Redrive'), () => resend(REDRIVE, [dead]), { isSmall: true }),
      may('send', 'topic') && button(t('Edit and redrive'), () => edit(REDRIVE, dead), { isSmall: true }),
      !dead.redriven && button(t('Discard'), () => resend(DISCARD, [dead]), { isSmall: true }),
    ],
    more: [
      [t('Error message'), reasonOf(dead) || h('span', { class: 'muted' }, t('not reported'))],
      [t('Exception'), failure(dead).error && mono(failure(dead).error)],
      [t('Group'), dead.group],
      [t('Last consumer'), failure(dead).member && mono(failure(dead).member)],
      [t('Last failed at'), dead.message.properties.FAILURE_MS && fullTime(Number(dead.message.properties.FAILURE_MS))],
      [t('Original topic'), dead.originTopic && link(dead.originTopic, to(['topics', dead.originTopic]))],
      [t('Resolved'), dead.redriven && t('yes')],
    ],
  });
}

const rate = () => ({
  name: 'perSecond', type: 'number', min: 1, max: 100000, value: 100, label: t('Rate limit (messages per second)'), hint: t('Use a low rate if the failed service has only just recovered.'),
});

/** Says which groups will receive the dead letters, and names the others that a redrive reaches. */
async function reach(way, letters) {
  const group = [...new Set(letters.map((dead) => dead.group))].join(', ');
  if (way === DISCARD) return t('The messages are marked as resolved, and nobody receives them.');
  if (way === RETRY) return t('Only {group} will receive the messages.', { group });
  const routes = new Map(letters.filter((dead) => dead.originTopic).map((dead) => [dead.group + ' ' + dead.originTopic, dead]));
  const others = new Set();
  try {
    for (const dead of routes.values()) {
      const { items } = await get(path`topics/${dead.originTopic}/groups`);
      items.filter((one) => one.group !== dead.group).forEach((one) => others.add(one.group));
    }
  } catch {
    others.clear(); // the general warning is true without them
  }
  const text = t('Each message is sent to its original topic again. {group} and all other groups of that topic will receive it.', { group });
  const names = [...others].sort().slice(0, OTHERS_SHOWN_MAX).join(', ') + (others.size > OTHERS_SHOWN_MAX ? ' …' : '');
  return others.size === 0 ? text : [text, ' ', h('b', t('Other groups: {names}.', { names }))];
}

/** Leaves out what was resolved after the user saw it: by a colleague, or by an attempt whose response was lost. */
async function stillAsSeen(letters) {
  const now = await Promise.all(letters.map((dead) => (dead.redriven ? dead : load(dead.group, dead.message.offsetId))));
  const left = letters.filter((dead, at) => dead.redriven || !now[at].redriven);
  if (left.length === 0) throw new Error(t('The dead letters were resolved in the meantime.'));
  return left;
}

function resolvedWarning(way, letters) {
  const n = letters.filter((dead) => dead.redriven).length;
  return n > 0 && [' ', h('b', way === DISCARD ? t('{n} more {n:is|are} resolved already.', { n }) : t('{n} {n:is|are} resolved already, and will be sent again.', { n }))];
}

async function resend(way, letters, onStarted) {
  const all = letters.filter((dead) => way !== DISCARD || !dead.redriven);
  ask({
    title: t(way.some, { n: all.length }),
    text: [await reach(way, all), resolvedWarning(way, letters)],
    fields: all.length > 1 && way !== DISCARD ? [rate()] : [],
    action: t(way.action, { n: all.length }),
    async submit({ perSecond }) {
      const left = await stillAsSeen(all);
      for (const group of new Set(left.map((dead) => dead.group))) {
        const ids = left.filter((dead) => dead.group === group).map((dead) => dead.message.offsetId);
        await post(path`groups/${group}/dead-letters/${way.route}`, { ids, perSecond: perSecond ? Number(perSecond) : undefined });
      }
      onStarted?.();
    },
  });
}

async function edit(way, dead) {
  const { message } = dead;
  if (message.truncated) {
    say(t('The body is too large to edit here.'));
    return;
  }
  const [body, , , properties] = messageFields(message);
  ask({
    title: t(way.edit),
    text: [await reach(way, [dead]), resolvedWarning(way, [dead]), dead.redriven && ' ' + t('This is the original message, without earlier edits.')],
    isWide: true,
    fields: [
      ...(way === RETRY ? [] : [{ name: 'topic', label: t('Topic'), value: dead.originTopic, isRequired: true }]),
      body,
      properties,
    ],
    action: t(way.verb),
    async submit(values, edited) {
      const encoding = message.encoding === 'base64' ? 'base64' : 'text';
      await stillAsSeen([dead]);
      await post(path`groups/${dead.group}/dead-letters/${message.offsetId}/${way.route}`, {
        topic: values.topic, body: edited.body, encoding, properties: propertyChanges(properties.value, values.properties),
      });
      say(t('Sent to {topic}', { topic: values.topic || dead.group }));
    },
  });
}

/** Asks with the server's plan, which also keeps the action from dead letters that arrive later. */
async function resendAll(way, group) {
  const filter = filters();
  const planned = await planOf(group, { ...filter, action: way.route });
  const letters = [{ group }, ...planned.causes.map(({ topic }) => ({ group, originTopic: topic }))];
  ask({
    title: t(way.all, { n: planned.count, group }),
    text: [await reach(way, letters), ' ', isFiltered() ? t('Only unresolved dead letters that match the filter are included.') : t('Resolved dead letters are skipped.')],
    fields: way === DISCARD ? [] : [rate()],
    isDanger: way === DISCARD,
    action: t(way.action, { n: planned.count }),
    async submit({ perSecond }) {
      await post(path`groups/${group}/dead-letters/${way.route}`, { perSecond: perSecond ? Number(perSecond) : undefined }, { ...filter, plan: planned.plan });
    },
  });
}

async function purge(group) {
  const planned = await planOf(group, { action: 'purge' });
  const left = Math.min(planned.count, (await get('dead-letters')).items.find((one) => one.group === group)?.left ?? 0);
  ask({
    title: t('Purge the dead letters of {group}?', { group }),
    text: t('This deletes {n} message{n:s}, of which {left} {left:was|were} never resolved. It cannot be undone, so consider exporting first.', { n: planned.count, left }),
    typed: group,
    isDanger: true,
    action: t('Delete {n} message{n:s}', { n: planned.count }),
    async submit() {
      const { count } = await del(path`groups/${group}/dead-letters`, { plan: planned.plan });
      say(t('Deleted {n} message{n:s}', { n: count }));
      change({ group: '', at: '', cursor: '' });
    },
  });
}
