// Messages that are sent by the clock.
import { defineComponent, h } from '../lib/vue.js';
import { del, get, path, post, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { change, route, to } from '../core/route.js';
import { fullTime, number, t, time } from '../core/text.js';
import { button, card, clock, empty, facts, head, link, mono, problemBox, tag } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { filterField } from '../parts/filter.js';
import { messageFields, propertiesFrom } from '../parts/send.js';
import { pager, table } from '../parts/table.js';

const FORMS = [['unix', 'crontab: minute hour day month weekday'], ['spring', 'Spring: second first'], ['quartz', 'Quartz: second first, ? for one of the days']];
const MISSED = [['latest', 'Send one message for the latest'], ['all', 'Send one message for each'], ['none', 'Leave them out']];

export const Schedules = defineComponent(() => {
  const list = useLoaded(() => [route.query.text, route.query.cursor], (signal) => {
    const { text, cursor } = route.query;
    return get('schedules', { text, cursor }, signal);
  }, { every: 3000 });

  async function act(name, what, done) {
    try {
      await post(path`schedules/${name}/${what}`);
      say(done);
    } catch (failure) {
      say(failure.message);
    }
    list.reload({ isQuiet: true });
  }

  return () => {
    const { at, text } = route.query;
    const chosen = list.data && list.data.items.find((one) => one.name === at);
    return [
      head(t('Schedules'), null, button(t('New schedule'), () => edit(null, list.reload), { kind: 'primary' })),
      h('div', { class: 'filters' }, filterField(t('Name contains'), 'text', { isWide: true })),
      h('div', { class: ['split', { choosing: chosen }] }, [
        h('div', { class: 'list' }, card(null, null, ...table(t('Schedules'), columns(), list, {
          key: (one) => one.name, chosen: (one) => one.name === at, foot: pager(list),
          none: text
            ? empty(t('No schedule has “{text}” in its name', { text }), null, button(t('Show all'), () => change({ text: '' })))
            : empty(t('No schedules yet'), t('A schedule sends a message by cron or at intervals, without a program of yours.'), button(t('New schedule'), () => edit(null, list.reload))),
        }))),
        chosen ? h('section', { class: 'side card detail', 'aria-label': t('Schedule') }, [
          h('p', { class: 'back' }, link('← ' + t('Back to the list'), to(route.parts, { ...route.query, at: '' }))),
          h('h2', { class: 'wrap' }, chosen.name),
          h('div', { class: 'actions left' }, [
            button(t('Send now'), () => act(chosen.name, 'run', t('Sent to {topic}', chosen)), { isSmall: true }),
            chosen.paused
              ? button(t('Resume'), () => act(chosen.name, 'resume', t('{name} goes on', chosen)), { isSmall: true })
              : button(t('Pause'), () => act(chosen.name, 'pause', t('{name} is paused', chosen)), { isSmall: true }),
            button(t('Change'), () => edit(chosen, list.reload), { isSmall: true }),
            button(t('Delete'), () => remove(chosen, list.reload), { isSmall: true, kind: 'danger' }),
          ]),
          chosen.waiting && h('div', { class: 'problem' }, t('The message that is due cannot be sent yet: {reason}', { reason: chosen.waiting })),
          facts([
            [t('When'), when(chosen)],
            [t('Next'), chosen.paused ? t('paused') : chosen.next.map((moment) => h('div', fullTime(moment)))],
            [t('Missed moments'), t((MISSED.find(([value]) => value === chosen.missed) || ['', ''])[1])],
            [t('Topic'), link(chosen.topic, to(['topics', chosen.topic]))],
            [t('Key'), chosen.key && mono(chosen.key)],
            [t('Tag'), chosen.tag && tag(chosen.tag)],
            [t('Messages sent'), number(chosen.sent)],
            [t('Last'), chosen.last && (chosen.last.error
              ? t('{time}: {reason}', { time: time(chosen.last.at), reason: chosen.last.error })
              : link(time(chosen.last.at), to(['topics', chosen.topic, chosen.last.messageId])))],
          ]),
          h('pre', { tabindex: 0, 'aria-label': t('Body') }, chosen.body),
        ]) : h('div', { class: 'side card optional' }, empty(t('Choose a schedule'), t('Its next moments and its message are shown here.'))),
      ]),
    ];
  };
});

const when = (one) => (one.cron ? [mono(one.cron), h('span', { class: 'muted' }, ' ' + one.timeZone)] : t('every {duration}', { duration: one.every }));

function columns() {
  return [
    { title: t('Name'), class: 'name', cell: (one) => h('a', { href: to(route.parts, { ...route.query, at: one.name }) }, one.name) },
    { title: t('When'), class: 'keep', cell: (one) => (one.cron ? mono(one.cron) : t('every {duration}', { duration: one.every })) },
    { title: t('Next'), class: 'keep', cell: (one) => (one.paused ? tag(t('paused'), 'warn') : clock(one.next[0])) },
    { title: t('Topic'), optional: true, class: 'name', cell: (one) => link(one.topic, to(['topics', one.topic])) },
    { title: t('Last'), optional: true, class: 'keep', cell: (one) => one.last && (one.last.error ? tag(t('failed'), 'bad') : clock(one.last.at)) },
  ];
}

/** The next moments of what is being written, before it is kept. */
const Moments = defineComponent({
  props: { cron: String, form: String, timeZone: String },
  setup(props) {
    const times = useLoaded(() => [props.cron, props.form, props.timeZone], (signal) => (props.cron
      ? get('schedule-times', { cron: props.cron, form: props.form, timeZone: props.timeZone, count: 3 }, signal) : { items: [] }));
    return () => h('div', { role: 'status' }, times.problem ? problemBox(times.problem)
      : [times.data && times.data.items.length > 0 && h('p', { class: 'muted' }, t('Next: {times}', { times: times.data.items.map(time).join(', ') }))]);
  },
});

function edit(schedule, done) {
  const isCron = (values) => values.kind === 'cron';
  ask({
    title: schedule ? t('Change {name}', schedule) : t('New schedule'),
    isWide: true,
    fields: [
      ...(schedule ? [] : [{ name: 'name', label: t('Name'), isRequired: true, placeholder: 'nightly-report' }]),
      { name: 'kind', type: 'select', label: t('When'), value: schedule && schedule.every ? 'every' : 'cron', options: [['cron', t('by cron')], ['every', t('at intervals')]] },
      { name: 'cron', label: t('Cron expression'), value: schedule ? schedule.cron : '', placeholder: '30 2 * * *', isShown: isCron },
      { name: 'form', type: 'select', label: t('How it is written'), value: (schedule && schedule.form) || 'unix', options: FORMS.map(([value, text]) => [value, t(text)]), isShown: isCron },
      { name: 'timeZone', label: t('Time zone'), value: (schedule && schedule.timeZone) || Intl.DateTimeFormat().resolvedOptions().timeZone, isShown: isCron },
      { name: 'every', label: t('Interval'), value: schedule ? schedule.every : '', placeholder: '10m', isShown: (values) => !isCron(values) },
      { name: 'missed', type: 'select', label: t('Moments missed during an outage'), value: schedule ? schedule.missed : 'latest', options: MISSED.map(([value, text]) => [value, t(text)]) },
      { name: 'topic', label: t('Topic'), isRequired: true, value: schedule ? schedule.topic : '', placeholder: 'reports' },
      ...messageFields(schedule),
    ],
    more: (values) => isCron(values) && h(Moments, { cron: values.cron, form: values.form, timeZone: values.timeZone }),
    action: t('Save'),
    async submit(values) {
      const name = schedule ? schedule.name : values.name;
      await put(path`schedules/${name}`, {
        ...(isCron(values) ? { cron: values.cron, form: values.form, timeZone: values.timeZone } : { every: values.every }),
        missed: values.missed, topic: values.topic, body: values.body, encoding: schedule && schedule.encoding === 'base64' ? 'base64' : 'text',
        key: values.key || undefined, tag: values.tag || undefined, properties: propertiesFrom(values.properties),
        paused: schedule ? schedule.paused : undefined,
        orderingKey: schedule ? schedule.orderingKey : undefined,
      });
      say(schedule ? t('{name} is changed', { name }) : t('{name} is there', { name }));
      change({ at: name });
      done();
    },
  });
}

function remove(schedule, done) {
  ask({
    title: t('Delete {name}?', schedule),
    text: t('It sends nothing any more. The {n} message{n:s} that it sent stay.', { n: schedule.sent }),
    isDanger: true,
    action: t('Delete the schedule'),
    async submit() {
      await del(path`schedules/${schedule.name}`);
      say(t('{name} is deleted', schedule));
      change({ at: '' });
      done();
    },
  });
}
