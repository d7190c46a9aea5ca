// Transactional messages that nobody has decided on.
import { defineComponent } from '../lib/vue.js';
import { get, path, post } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { preview } from '../core/message.js';
import { to } from '../core/route.js';
import { number, t } from '../core/text.js';
import { h } from '../lib/vue.js';
import { button, card, clock, empty, head, link, mono } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { table } from '../parts/table.js';

export const Transactions = defineComponent(() => {
  const list = useLoaded(() => 0, (signal) => get('transactions', { limit: 200 }, signal), { every: 3000 });
  return () => [
    head(t('Undecided transactions')),
    card(null, null, ...table(t('Undecided transactions'), [
      { title: t('Sent'), class: 'keep', cell: (one) => one.message && clock(one.message.sent) },
      { title: t('Topic'), class: 'name', cell: (one) => one.topic && link(one.topic, to(['topics', one.topic])) },
      { title: t('Producer group'), optional: true, class: 'name', cell: (one) => one.producerGroup },
      { title: t('Asked'), num: true, cell: (one) => t('{n} time{n:s}', { n: one.checks }) },
      { title: t('Asked next'), optional: true, class: 'keep', cell: (one) => clock(one.nextCheck) },
      { title: t('Body'), optional: true, class: 'text', cell: (one) => one.message && mono(preview(one.message) ?? number(one.message.bodyBytes)) },
      { title: h('span', { class: 'unseen' }, t('What can be done')), class: 'keep num', cell: (one) => [
        button(t('Commit'), () => decide(one, 'commit', list.reload), { isSmall: true }), ' ',
        button(t('Roll back'), () => decide(one, 'rollback', list.reload), { isSmall: true }),
      ] },
    ], list, {
      key: (one) => one.id + ' ' + one.broker,
      none: empty(t('Every transaction is decided'), t('Messages of a transaction are listed here until their producer commits them or rolls them back.')),
    })),
  ];
});

function decide(one, how, done) {
  const isCommit = how === 'commit';
  ask({
    title: isCommit ? t('Commit in the place of the producer?') : t('Roll back in the place of the producer?'),
    text: isCommit
      ? t('{n} message{n:s} {n:is|are} delivered to the consumers of {topic}. Make sure that the producer’s own change was done.', { n: 1, topic: one.topic })
      : t('{n} message{n:s} {n:is|are} never delivered. Make sure that the producer’s own change was not done.', { n: 1 }),
    isDanger: !isCommit,
    action: isCommit ? t('Commit') : t('Roll back'),
    async submit() {
      await post(path`transactions/${String(one.id)}/${how}`, undefined, { broker: one.broker });
      say(isCommit ? t('Committed') : t('Rolled back'));
      done();
    },
  });
}
