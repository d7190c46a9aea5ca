// Pending transactional messages.
import { defineComponent, h } from '../lib/vue.js';
import { get, path, post } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { preview } from '../core/message.js';
import { to } from '../core/route.js';
import { number, t } from '../core/text.js';
import { button, card, clock, empty, head, link, mono } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { table } from '../parts/table.js';

export const Transactions = defineComponent(() => {
  const list = useLoaded(() => 0, (signal) => get('transactions', { limit: 200 }, signal), { every: 3000 });
  return () => [
    head(t('Pending transactions')),
    card(null, null, ...table(t('Pending transactions'), [
      { title: t('Sent at'), class: 'keep', cell: (one) => one.message && clock(one.message.sent) },
      { title: t('Topic'), class: 'name', cell: (one) => one.topic && link(one.topic, to(['topics', one.topic])) },
      { title: t('Producer group'), class: 'name', cell: (one) => one.producerGroup },
      { title: t('Checks'), num: true, cell: (one) => number(one.checks) },
      { title: t('Next check'), class: 'keep', cell: (one) => clock(one.nextCheck) },
      { title: t('Body'), class: 'text', cell: (one) => one.message && mono(preview(one.message) ?? number(one.message.bodyBytes)) },
      { title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num', cell: (one) => [
        button(t('Commit'), () => decide(one, 'commit', list.reload), { isSmall: true }), ' ',
        button(t('Roll back'), () => decide(one, 'rollback', list.reload), { isSmall: true }),
      ] },
    ], list, {
      key: (one) => one.id + ' ' + one.broker,
      none: empty(t('No pending transactions'), t('Transactional messages appear here until the producer commits or rolls back.')),
    })),
  ];
});

function decide(one, how, done) {
  const isCommit = how === 'commit';
  ask({
    title: isCommit ? t('Commit on behalf of the producer?') : t('Roll back on behalf of the producer?'),
    text: isCommit
      ? t('The message will be delivered to the consumers of {topic}. First check that the producer’s local transaction committed.', one)
      : t('The message will never be delivered. First check that the producer’s local transaction did not commit.'),
    isDanger: !isCommit,
    action: isCommit ? t('Commit') : t('Roll back'),
    async submit() {
      await post(path`transactions/${String(one.id)}/${how}`, undefined, { broker: one.broker });
      say(isCommit ? t('Committed') : t('Rolled back'));
      done();
    },
  });
}
