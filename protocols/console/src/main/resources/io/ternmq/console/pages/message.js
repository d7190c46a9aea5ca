// One message's way: who sent it, who got it, what became of it.
import { defineComponent, h } from '../lib/vue.js';
import { get, path } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { failureOf } from '../core/message.js';
import { route, to } from '../core/route.js';
import { duration, t } from '../core/text.js';
import { button, card, clock, empty, head, link, mono, problemBox, tag, waiting } from '../parts/basics.js';
import { sendTo } from '../parts/send.js';
import { messageView } from './messages.js';

/** How a message stands for a group: in words, and how good that is. */
const STANDINGS = {
  waiting: ['waits for the group', ''],
  held: ['a member has it', ''],
  retrying: ['failed, comes again', 'warn'],
  done: ['done', 'good'],
  dead: ['dead letter', 'bad'],
};

export const Message = defineComponent(() => {
  const [, topic, id] = route.parts;
  const trace = useLoaded(() => 0, (signal) => get(path`topics/${topic}/messages/${id}/trace`, {}, signal), { every: 5000 });
  return () => {
    const data = trace.data;
    const title = data ? data.message.key || data.message.id : id;
    return [
      head([h('a', { class: 'crumb', href: to(['topics', topic]) }, topic), h('span', { class: 'crumb' }, ' / '), title]),
      problemBox(trace.problem, trace.reload),
      data ? h('div', { class: 'split' }, [
        h('div', [
          card(t('Its way'), null, h('ol', { class: 'way' }, [
            step('good', clock(data.message.sent), t('Sent'), t('by {address}', { address: data.message.sender })),
            step('good', clock(data.message.stored), t('Stored'), t('Partition {partition}, offset {offset}', data.message)),
            ...data.reports.map(report),
          ]), h('p', { class: 'pad muted' }, data.reported
            ? t('With what clients told that have tracing switched on.')
            : t('No client told anything about it: tracing is not switched on there. What the server itself knows is shown all the same.'))),
          data.groups.length === 0 ? card(t('Groups'), null, empty(t('Nobody consumes this topic'), null))
            : data.groups.map((group) => groupCard(group)),
        ]),
        h('section', { class: 'card detail', 'aria-label': t('Message') }, messageView(data.message, topic, {
          actions: button(t('Edit and send'), () => sendTo(topic, data.message), { isSmall: true }),
        })),
      ]) : !trace.problem && waiting(),
    ];
  };
});

const step = (kind, when, what, more) => h('li', { class: kind }, [h('b', what), ' ', when, more && h('div', { class: 'muted wrap' }, more)]);

const DEEDS = { sent: 'The producer sent it', began: 'A consumer began to handle it', handled: 'A consumer handled it' };

function report(one) {
  const took = one.tookMs === undefined ? '' : ' · ' + (one.tookMs < 1000 ? t('{n} ms', { n: one.tookMs }) : duration(one.tookMs / 1000));
  return step(one.isSuccess === false ? 'bad' : '', clock(one.time), t(DEEDS[one.deed] || one.deed), [one.group, one.client].filter(Boolean).join(' · ') + took);
}

function groupCard(group) {
  const [text, kind] = STANDINGS[group.standing] || [group.standing, ''];
  return card(link(group.group, to(['groups', group.group])), tag(t(text), kind), h('ol', { class: 'way', key: group.group }, [
    ...group.failures.map((failure) => step(failure.isLast ? 'bad' : 'warn', clock(failure.time),
      t('Attempt {attempt} failed', failure), [(failureOf(failure.reason) || {}).reason, failure.consumer].filter(Boolean).join(' · '))),
    group.standing === 'held' && step('', group.until && clock(group.until), t('A member has it'), [mono(group.holder), ' ', t('It comes again at this time unless it is done.')]),
    group.standing === 'retrying' && step('', group.until && clock(group.until), t('It comes again')),
    group.standing === 'waiting' && step('', null, t('It was not given to a member yet')),
    group.standing === 'done' && step('good', null, t('Done'), t('Handled, or not wanted by the group’s filter')),
    group.standing === 'dead' && step('bad', null, t('It is a dead letter'), link(t('Look at it'), to(['dead-letters'], { group: group.group }))),
  ]));
}
