// The trace of a message, from the producer to each group.
import { defineComponent, h } from '../lib/vue.js';
import { get, path } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { failureOf, keyOf } from '../core/message.js';
import { placeOf } from '../core/partition.js';
import { route, to } from '../core/route.js';
import { may } from '../core/session.js';
import { duration, phrase, t } from '../core/text.js';
import { button, card, clock, empty, head, link, mono, problemBox, tag, waiting } from '../parts/basics.js';
import { sendTo } from '../parts/send.js';
import { loadWhole, messageView } from './messages.js';

/** The label and style of each delivery state. */
const STATES = {
  waiting: [phrase('not delivered yet'), ''],
  held: [phrase('in flight'), ''],
  retrying: [phrase('retrying'), 'warn'],
  done: [phrase('consumed'), 'good'],
  dead: [phrase('dead-lettered'), 'bad'],
};

export const Message = defineComponent(() => {
  const [, topic, id] = route.parts;
  const trace = useLoaded(() => 0, (signal) => get(path`topics/${topic}/messages/${id}/trace`, {}, signal), { every: 5000 });
  return () => {
    const data = trace.data;
    const title = data ? keyOf(data.message) || data.message.id : id;
    return [
      head([h('a', { class: 'crumb', href: to(['topics', topic]) }, topic), h('span', { class: 'crumb' }, ' / '), title]),
      problemBox(trace.problem, trace.reload),
      data ? h('div', { class: 'split' }, [
        h('div', [
          card(t('Trace'), null, h('ol', { class: 'trace' }, [
            step('good', clock(data.message.sent), t('Message sent'), data.message.sender && t('from {address}', { address: data.message.sender })),
            step('good', clock(data.message.stored), t('Message stored'), t('Partition {partition}, offset {offset}', placeOf(data.message))),
            ...data.reports.map(report),
          ]), h('p', { class: 'pad muted' }, data.reported
            ? t('Includes events reported by clients with tracing enabled.')
            : t('Only server events are shown. Enable tracing in the clients to see their events too.'))),
          data.groups.map((group) => groupCard(group)),
          data.hidden ? card(t('Groups'), null, empty(t('Groups for which you have no grant are hidden from you')))
            : data.groups.length === 0 && card(t('Groups'), null, empty(t('No group consumes this topic'))),
          data.truncated && h('p', { class: 'pad muted' }, t('The list is cut off. There may be more.')),
        ]),
        h('section', { class: 'card detail', 'aria-label': t('Message') }, messageView(data.message, topic, {
          actions: [may('send', 'topic', topic) && button(t('Edit and resend'), async () => sendTo(topic, data.message.truncated ? await loadWhole(topic, data.message) : data.message), { isSmall: true })],
        })),
      ]) : !trace.problem && waiting(),
    ];
  };
});

const step = (kind, when, what, more) => h('li', { class: kind }, [h('b', what), ' ', when, more && h('div', { class: 'muted wrap' }, more)]);

const EVENTS = { sent: phrase('Sent by the producer'), began: phrase('Processing started'), handled: phrase('Processing finished') };

function report(one) {
  const took = one.tookMs === undefined ? '' : ' · ' + (one.tookMs < 1000 ? t('{n} ms', { n: one.tookMs }) : duration(one.tookMs / 1000));
  return step(one.isSuccess === false ? 'bad' : '', clock(one.time), t(EVENTS[one.deed] || one.deed), [one.group, one.client].filter(Boolean).join(' · ') + took);
}

function groupCard(group) {
  const [text, kind] = STATES[group.standing] || [group.standing, ''];
  return card(link(group.group, to(['groups', group.group])), tag(t(text), kind), h('ol', { class: 'trace', key: group.group }, [
    ...group.failures.map((failure) => step(failure.isLast ? 'bad' : 'warn', clock(failure.time),
      t('Attempt {attempt} failed', failure), [(failureOf(failure.reason) || {}).reason, failure.consumer].filter(Boolean).join(' · '))),
    group.standing === 'held' && step('', group.until && clock(group.until), t('In flight'), [mono(group.holder), ' ', t('Redelivered at this time unless acknowledged.')]),
    group.standing === 'retrying' && step('', group.until && clock(group.until), t('Next retry')),
    group.standing === 'waiting' && step('', null, t('Waiting for delivery')),
    group.standing === 'done' && step('good', null, t('Consumed'), t('Acknowledged, or excluded by the group’s filter')),
    group.standing === 'dead' && step('bad', null, t('Moved to the dead-letter queue'), link(t('View dead letters'), to(['dead-letters'], { group: group.group }))),
  ]));
}
