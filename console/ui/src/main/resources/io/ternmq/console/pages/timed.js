// Delayed messages that are not due yet.
import { defineComponent, h } from '../lib/vue.js';
import { del, get, path, post } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { topicLabel } from '../core/names.js';
import { keyOf } from '../core/message.js';
import { change, route, to } from '../core/route.js';
import { mayControl } from '../core/session.js';
import { fullTime, localField, number, t } from '../core/text.js';
import { button, card, clock, head, link, mono, noneVisible, problemBox, waiting } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { filterChoice } from '../parts/filter.js';
import { pager, table } from '../parts/table.js';
import { pendingBody } from './messages.js';

const LIMITS = [50, 200, 1000];

export const Timed = defineComponent(() => {
  const counts = useLoaded(() => 0, (signal) => get('timed-messages/counts', {}, signal), { every: 5000 });
  const limit = () => Number(route.query.limit) || LIMITS[0];
  const list = useLoaded(() => [route.query.topic, limit(), route.query.all, route.query.cursor], (signal) => (route.query.all
    ? get('timed-messages/all', { topic: route.query.topic, limit: limit(), cursor: route.query.cursor }, signal)
    : get('timed-messages', { topic: route.query.topic, limit: limit() }, signal)), { every: 3000 });

  return () => {
    if (!counts.data) return [head(t('Delayed messages')), problemBox(counts.problem, counts.reload) || waiting()];
    const topics = counts.data.items;
    const chosen = route.query.topic || '';
    const total = topics.filter(({ topic }) => !chosen || topic === chosen).reduce((sum, { count }) => sum + count, 0);
    const more = LIMITS.find((size) => size > limit());
    const retries = (list.data?.items ?? []).filter(({ topic, handle }) => handle && topic === chosen && topic.startsWith('%RETRY%') && mayControl(topic));
    return [
      head(t('Delayed messages'), h('span', { class: 'muted' }, t('{n} message{n:s} scheduled', { n: total })),
        retries.length > 0 && button(t('Skip {n} listed retr{n:y|ies}', { n: retries.length }), () => cancel(retries), { kind: 'danger' })),
      problemBox(counts.problem, counts.reload),
      (topics.length > 0 || chosen) && h('div', { class: 'filters' },
        filterChoice(t('Topic'), 'topic', [['', t('All')], ...topics.map(({ topic, count }) => [topic, topicLabel(topic) + ' · ' + number(count)])])),
      card(null, null, ...timedTable(list, {
        none: noneVisible(t('No delayed messages'), t('Messages sent with a delay appear here until they are delivered.')),
        foot: route.query.all ? pager(list, [t('In no particular order'), ' ', button(t('Show the next ones'), () => change({ all: '', cursor: '' }), { isSmall: true })]) : list.data?.truncated && h('div', { class: 'pager' }, [
          h('span', t('Showing the next {n} of {total}', { n: list.data.items.length, total })),
          more && button(t('Show more'), () => change({ limit: more }), { isSmall: true }),
          button(t('Page through all'), () => change({ all: 'true' }), { isSmall: true }),
        ]),
      })),
    ];
  };
});

export const timedTable = (list, options) => table(t('Delayed messages'), [
  { title: t('Deliver at'), class: 'keep', cell: (timed) => clock(timed.deliverAt) },
  { title: t('Topic'), class: 'name', cell: (timed) => link(topicLabel(timed.topic), to(['topics', timed.topic])) },
  { title: t('Key'), class: 'name', cell: (timed) => keyOf(timed.message) && mono(keyOf(timed.message)) },
  { title: t('Body'), class: 'text', cell: (timed) => pendingBody(timed.topic, timed.message, {
    actions: [actions(timed)],
    more: [[t('Deliver at'), fullTime(timed.deliverAt)]],
    loadAll: async () => (await get(path`topics/${timed.topic}/timed-messages/${timed.message.id}`)).message,
  }) },
  { title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num', cell: actions },
], list, { key: (timed) => timed.handle + timed.message.offsetId, ...options });

function actions(timed) {
  return mayControl(timed.topic) && (timed.handle ? [
    button(t('Reschedule'), () => move(timed), { isSmall: true }), ' ',
    button(t('Cancel delivery'), () => cancel([timed]), { isSmall: true }),
  ] : h('span', { class: 'muted' }, t('A delay level cannot be changed')));
}

function move(timed) {
  ask({
    title: t('Reschedule message'),
    fields: [{ name: 'deliverAt', type: 'datetime-local', step: 1, isFuture: true, label: t('Deliver at'), hint: t('Leave empty to deliver now'), value: localField(new Date(timed.deliverAt)) }],
    action: t('Reschedule'),
    async submit({ deliverAt }) {
      await post(path`timed-messages/${timed.handle}/move`, { deliverAt: deliverAt ? new Date(deliverAt).toISOString() : undefined });
      say(deliverAt ? t('Rescheduled') : t('Delivered'));
    },
  });
}

/** @param all messages of one topic */
function cancel(all) {
  const values = { n: all.length, topic: topicLabel(all[0].topic) };
  ask({
    title: t('Cancel {n} message{n:s}?', values),
    text: t('{n:The message|The messages} will be deleted and never delivered to {topic}.', values),
    isDanger: true,
    action: t('Delete {n} message{n:s}', values),
    async submit() {
      let gone = 0;
      for (const { handle } of all) {
        await del(path`timed-messages/${handle}`).catch((failure) => {
          if (failure.status !== 404 || ++gone === all.length) throw failure; // it was delivered in the meantime
        });
      }
      say(t('Deleted {n} message{n:s}', { n: all.length - gone }));
    },
  });
}
