// Pending transactional messages, and the open transactions of Kafka's producers.
import { defineComponent, h } from '../lib/vue.js';
import { get, path, post } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { to } from '../core/route.js';
import { has, may, mayControl } from '../core/session.js';
import { duration, exactDuration, number, t } from '../core/text.js';
import { button, card, clock, head, link, mono, noneVisible, tag } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { table } from '../parts/table.js';
import { pendingBody } from './messages.js';

const PARTITIONS_SHOWN = 5;

/** A healthy producer nearly always has a young transaction open, which would make a topic's page flicker. */
const TOPIC_AGE_SECONDS_MIN = 10;

export const Transactions = defineComponent(() => {
  const list = useLoaded(() => 0, (signal) => get('transactions', { limit: 200 }, signal), { every: 3000 });
  return () => [
    head(t('Pending transactions')),
    card(t('Transactional messages'), null, ...table(t('Pending transactions'), [
      { title: t('Sent at'), class: 'keep', cell: (one) => one.message && clock(one.message.sent) },
      { title: t('Topic'), class: 'name', cell: (one) => one.topic && link(one.topic, to(['topics', one.topic])) },
      { title: t('Producer group'), class: 'name', cell: (one) => one.producerGroup },
      { title: t('Checks'), num: true, cell: (one) => number(one.checks) },
      { title: t('Next check'), class: 'keep', cell: (one) => clock(one.nextCheck) },
      { title: t('Body'), class: 'text', cell: (one) => one.message && pendingBody(one.topic, one.message, { actions: [], loadAll: null }) },
      { title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num', cell: (one) => mayControl(one.topic) && [
        button(t('Commit'), () => decide(one, 'commit'), { isSmall: true }), ' ',
        button(t('Roll back'), () => decide(one, 'rollback'), { isSmall: true }),
      ] },
    ], list, {
      key: (one) => one.id + ' ' + one.broker,
      none: noneVisible(t('No pending transactions'), t('Transactional messages appear here until the producer commits or rolls back.')),
    })),
    has('kafka-transactions') && h(KafkaTransactions),
  ];
});

/** With a topic, it shows only what holds that topic back, and nothing if there is none. */
export const KafkaTransactions = defineComponent({
  props: ['topic'],
  setup(props) {
    const list = useLoaded(() => 0, async (signal) => {
      const { items, truncated } = await get('kafka-transactions', { topic: props.topic, limit: props.topic ? 5 : 200 }, signal);
      const shown = items.filter((one) => !props.topic || one.ageSeconds >= TOPIC_AGE_SECONDS_MIN);
      return { items: shown, truncated: truncated && shown.length === items.length };
    }, { every: 3000 });
    const columns = () => [
      { title: t('Transactional id'), class: 'name', cell: (one) => one.transactionalId },
      { title: t('Producer id'), class: 'keep', cell: (one) => mono(one.producerId) },
      { title: t('Age'), num: true, cell: (one) => duration(one.ageSeconds) },
      { title: t('Timeout'), num: true, cell: (one) => exactDuration(one.timeoutMs / 1000) },
      { title: t('Partitions'), class: 'name', cell: heldPartitions },
      { title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num', cell: (one) => {
        if (one.state !== 'ongoing') return tag(one.state === 'committing' ? t('committing') : t('aborting'), 'warn');
        return may('send', 'transaction', one.transactionalId) ? button(t('Abort'), () => abort(one), { isSmall: true }) : null;
      } },
    ];
    return () => {
      const isAnyOpen = list.data && list.data.items.length > 0;
      if (props.topic && !isAnyOpen) return null;
      const title = props.topic ? t('Open transactions hold back this topic') : t('Kafka transactions');
      return h(card(title, null,
        isAnyOpen && h('div', { class: 'pad muted' }, t('Consumers stop at the first record of an open transaction, so their lag can be 0 while messages wait.')),
        ...table(title, columns(), list, {
          key: (one) => one.transactionalId,
          none: noneVisible(t('No open transactions'), t('The transactions of Kafka’s producers appear here until they commit or abort.')),
        })), { class: { 'above-tabs': props.topic } });
    };
  },
});

function heldPartitions({ partitions, partitionCount }) {
  const links = partitions.slice(0, PARTITIONS_SHOWN)
    .flatMap(({ topic, partitionNumber }) => [', ', link(topic + '-' + partitionNumber, to(['topics', topic]))]).slice(1);
  return partitionCount > PARTITIONS_SHOWN ? [...links, ` (+${number(partitionCount - PARTITIONS_SHOWN)})`] : links;
}

function abort(one) {
  ask({
    title: t('Abort the transaction of {transactionalId}?', one),
    text: t('Its records in all topics are discarded, and its producer must restart. A Flink job that would commit it on recovery loses these records.'),
    isDanger: true,
    action: t('Abort transaction'),
    async submit() {
      await post('kafka-transactions/abort', undefined, { transactionalId: one.transactionalId, number: one.number });
      say(t('Aborted'));
    },
  });
}

function decide(one, how) {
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
    },
  });
}
