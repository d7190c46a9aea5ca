// Schedules, which send messages on a cron expression or at a fixed interval.
import { defineComponent, h } from '../lib/vue.js';
import { del, get, path, post, put } from '../core/api.js';
import { propertiesFrom } from '../core/editing.js';
import { useLoaded } from '../core/load.js';
import { change, route, to } from '../core/route.js';
import { mayControl } from '../core/session.js';
import { number, phrase, t, time, zonedTime } from '../core/text.js';
import { button, card, clock, empty, facts, head, link, mono, noneVisible, problemBox, tag } from '../parts/basics.js';
import { act, ask, say } from '../parts/dialog.js';
import { filterField } from '../parts/filter.js';
import { keysFrom, messageFields } from '../parts/send.js';
import { pager, table } from '../parts/table.js';

const FORMS = [['unix', phrase('Unix: minute hour day month weekday')], ['spring', phrase('Spring: with seconds')], ['quartz', phrase('Quartz: with seconds, ? for day or weekday')]];
const MISSED = [['latest', phrase('Run the latest only')], ['all', phrase('Run all')], ['none', phrase('Skip all')]];

export const Schedules = defineComponent(() => {
  const list = useLoaded(() => [route.query.text, route.query.cursor], (signal) => {
    const { text, cursor } = route.query;
    return get('schedules', { text, cursor }, signal);
  }, { every: 3000 });

  const command = (name, what, notice) => act(() => post(path`schedules/${name}/${what}`).then(() => notice));

  return () => {
    const { at, text } = route.query;
    const chosen = list.data && list.data.items.find((one) => one.name === at);
    return [
      head(t('Schedules'), null, mayControl() && button(t('Create schedule'), () => edit(null), { kind: 'primary' })),
      h('div', { class: 'filters' }, filterField(t('Name contains'), 'text', { isWide: true })),
      h('div', { class: ['split', { choosing: chosen }] }, [
        h('div', { class: 'list' }, card(null, null, ...table(t('Schedules'), columns(), list, {
          key: (one) => one.name, chosen: (one) => one.name === at, foot: pager(list),
          none: text
            ? empty(t('No schedules match “{text}”', { text }), null, button(t('Show all'), () => change({ text: '' })))
            : noneVisible(t('No schedules yet'), t('A schedule sends a message on a cron expression or at a fixed interval.'), mayControl() && button(t('Create schedule'), () => edit(null))),
        }))),
        chosen ? h('section', { class: 'side card detail', 'aria-label': t('Schedule') }, [
          h('p', { class: 'back' }, link('← ' + t('Back to list'), to(route.parts, { ...route.query, at: '' }))),
          h('h2', { class: 'wrap' }, chosen.name),
          mayControl(chosen.topic) && h('div', { class: 'actions left' }, [
            button(t('Run now'), command(chosen.name, 'run', t('Sent to {topic}', chosen)), { isSmall: true }),
            chosen.paused
              ? button(t('Resume'), command(chosen.name, 'resume', t('Resumed {name}', chosen)), { isSmall: true })
              : button(t('Pause'), command(chosen.name, 'pause', t('Paused {name}', chosen)), { isSmall: true }),
            button(t('Edit'), () => edit(chosen), { isSmall: true }),
            button(t('Delete'), () => remove(chosen), { isSmall: true, kind: 'danger' }),
          ]),
          chosen.waiting && h('div', { class: 'problem' }, t('The current run is blocked: {reason}', { reason: chosen.waiting })),
          facts([
            [t('Trigger'), when(chosen)],
            [t('Next runs'), chosen.paused ? t('paused') : chosen.next.map((moment) => h('div', zonedTime(moment, chosen.timeZone)))],
            [t('Missed runs'), t((MISSED.find(([value]) => value === chosen.missed) || ['', ''])[1])],
            [t('Topic'), link(chosen.topic, to(['topics', chosen.topic]))],
            [t('Key'), chosen.key && mono(chosen.key)],
            [t('Tag'), chosen.tag && tag(chosen.tag)],
            [t('Messages sent'), number(chosen.sent)],
            [t('Last run'), chosen.last && (chosen.last.error
              ? t('{time}: {reason}', { time: time(chosen.last.at), reason: chosen.last.error })
              : link(time(chosen.last.at), to(['topics', chosen.topic, chosen.last.messageId])))],
          ]),
          h('pre', { tabindex: 0, 'aria-label': t('Body') }, chosen.body),
        ]) : h('div', { class: 'side card placeholder' }, empty(t('Select a schedule'), t('The next runs and the message appear here.'))),
      ]),
    ];
  };
});

const when = (one) => (one.cron ? [mono(one.cron), h('span', { class: 'muted' }, ' ' + one.timeZone)] : t('every {duration}', { duration: one.every }));

function columns() {
  return [
    { title: t('Name'), class: 'name', cell: (one) => h('a', { href: to(route.parts, { ...route.query, at: one.name }) }, one.name) },
    { title: t('Trigger'), class: 'keep', cell: (one) => (one.cron ? mono(one.cron) : t('every {duration}', { duration: one.every })) },
    { title: t('Next run'), class: 'keep', cell: (one) => (one.paused ? tag(t('paused'), 'warn') : clock(one.next[0])) },
    { title: t('Topic'), class: 'name', cell: (one) => link(one.topic, to(['topics', one.topic])) },
    { title: t('Last run'), class: 'keep', cell: (one) => one.last && (one.last.error ? tag(t('failed'), 'bad') : clock(one.last.at)) },
  ];
}

/** Previews the next runs of the cron expression being edited. */
const NextRuns = defineComponent({
  props: { cron: String, form: String, timeZone: String },
  setup(props) {
    const times = useLoaded(() => [props.cron, props.form, props.timeZone], (signal) => (props.cron
      ? get('schedule-times', { cron: props.cron, form: props.form, timeZone: props.timeZone, count: 3 }, signal) : { items: [] }));
    return () => h('div', { role: 'status' }, times.problem ? problemBox(times.problem)
      : [times.data && times.data.items.length > 0 && h('p', { class: 'muted' }, t('Next runs: {times}', { times: times.data.items.map((moment) => zonedTime(moment, props.timeZone)).join('; ') }))]);
  },
});

function edit(schedule) {
  const isCron = (values) => values.kind === 'cron';
  ask({
    title: schedule ? t('Edit {name}', schedule) : t('Create schedule'),
    isWide: true,
    fields: [
      ...(schedule ? [] : [{ name: 'name', label: t('Name'), isRequired: true, placeholder: 'nightly-report' }]),
      { name: 'kind', type: 'select', label: t('Trigger'), value: schedule && schedule.every ? 'every' : 'cron', options: [['cron', t('Cron')], ['every', t('Fixed interval')]] },
      { name: 'cron', label: t('Cron expression'), value: schedule ? schedule.cron : '', placeholder: '30 2 * * *', isShown: isCron },
      { name: 'form', type: 'select', label: t('Cron format'), value: (schedule && schedule.form) || 'unix', options: FORMS.map(([value, text]) => [value, t(text)]), isShown: isCron },
      { name: 'runs', show: ({ cron, form, timeZone }) => h(NextRuns, { key: 'runs', cron, form, timeZone }), isShown: isCron },
      { name: 'timeZone', label: t('Time zone'), value: (schedule && schedule.timeZone) || Intl.DateTimeFormat().resolvedOptions().timeZone, isShown: isCron },
      { name: 'every', label: t('Interval'), value: schedule ? schedule.every : '', placeholder: '10m', needsUnit: true, isShown: (values) => !isCron(values) },
      { name: 'missed', type: 'select', label: t('Runs missed during an outage'), value: schedule ? schedule.missed : 'latest', options: MISSED.map(([value, text]) => [value, t(text)]) },
      { name: 'topic', label: t('Topic'), isRequired: true, value: schedule ? schedule.topic : '', placeholder: 'reports' },
      ...messageFields(schedule, Object.entries(schedule?.properties ?? {})),
      { name: 'orderingKey', label: t('Ordering key'), value: schedule?.orderingKey },
    ],
    action: schedule ? t('Save') : t('Create'),
    async submit(all, edited) {
      const name = schedule ? schedule.name : all.name;
      // The request replaces the schedule, so it starts from the latest one.
      const latest = schedule && await get(path`schedules/${name}`);
      const values = latest ? { ...all, ...latest, kind: latest.every ? 'every' : 'cron', key: latest.key ?? '', ...edited } : all;
      await put(path`schedules/${name}`, {
        ...(isCron(values) ? { cron: values.cron, form: values.form, timeZone: values.timeZone } : { every: values.every, start: values.start }),
        missed: values.missed, paused: values.paused, topic: values.topic,
        body: values.body, encoding: ('body' in edited ? schedule : latest)?.encoding ?? 'text',
        ...keysFrom(values.key, latest), tag: values.tag || undefined, orderingKey: values.orderingKey || undefined,
        properties: latest && !('properties' in edited) ? latest.properties : propertiesFrom(all.properties),
      }, { isNew: !schedule });
      say(schedule ? t('Saved {name}', { name }) : t('Created {name}', { name }));
      change({ at: name });
    },
  });
}

function remove(schedule) {
  ask({
    title: t('Delete {name}?', schedule),
    text: t('The schedule stops running. Messages already sent are kept.'),
    isDanger: true,
    action: t('Delete schedule'),
    async submit() {
      await del(path`schedules/${schedule.name}`);
      say(t('Deleted {name}', schedule));
      change({ at: '' });
    },
  });
}
