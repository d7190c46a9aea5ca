// The messages of a topic: a list on the left, the chosen one on the right.
import { defineComponent, h, onUnmounted, watch } from '../lib/vue.js';
import { get, path } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { base64Of, headersOf, keyOf, preview, propertiesOf, rawKeyOf } from '../core/message.js';
import { partitionOf, placeOf } from '../core/partition.js';
import { change, route, to } from '../core/route.js';
import { hasRole, may } from '../core/session.js';
import { fullTime, number, phrase, t } from '../core/text.js';
import { button, card, clock, empty, facts, link, mono, problemBox, tag, waiting } from '../parts/basics.js';
import { Body, schemaOf, SHOWN_BYTES_MAX } from '../parts/body.js';
import { exportMessages } from '../parts/export.js';
import { filterChoice, filterField } from '../parts/filter.js';
import { sendTo } from '../parts/send.js';
import { pager, table } from '../parts/table.js';

const PREVIEW_BYTES = 400;
const PAGE_COUNT = 50;
const SEARCH_MS = 3000;
const ENOUGH_MATCHES = 20;
const PARTITIONS_LISTED_MAX = 256;
const LIVE_MAX = 200;
const FOLLOWED = { text: 1, key: 1, 'ordering-key': 1, tag: 1, sql: 1 };

/** The label of each search mode. */
const BY = { text: phrase('Body contains'), field: phrase('JSON field'), 'key-field': phrase('Field of the key'), key: phrase('Key'), 'ordering-key': phrase('Ordering key'), 'binary-key': phrase('Binary key'), tag: phrase('Tag'), id: phrase('Message ID'), sql: phrase('SQL filter') };
const HINTS = { text: 'paid', field: 'customer.id=42', 'key-field': 'id=42', key: '42', 'ordering-key': 'customer-7', 'binary-key': '0x00ff', tag: 'paid', id: 'AC11…', sql: "region = 'north' AND amount > 100" };

/** The search as a parameter of the REST API. */
function filterOf(by, q) {
  if (!q) return {};
  if (by === 'ordering-key') return { sql: `__SHARDINGKEY = '${q.replaceAll("'", "''")}'` };
  return { [by && by !== 'id' ? by : 'text']: by === 'binary-key' ? base64Of(q) : q };
}

function queryOf({ order, number: partitionNumber, partition, broker, from, to: until, offset, by, q, cursor }) {
  return {
    order: offset ? undefined : order, offset, ...(partitionNumber ? { 'partition-number': partitionNumber } : { partition, broker }),
    from: from && new Date(from).toISOString(), to: until && new Date(until).toISOString(),
    ...filterOf(by, q), cursor,
  };
}

/** The list's filters, from its first page on. */
const exported = (query) => queryOf({ ...query, cursor: undefined });

/** Loads one page. A filtered scan may return few messages and a cursor; it is then continued for a limited time. */
async function find(topic, query, signal) {
  const where = path`topics/${topic}/messages`;
  if (query.by === 'id' && query.q) {
    const found = await get(where + '/' + encodeURIComponent(query.q.trim()), {}, signal);
    return { items: [found] };
  }
  const wanted = { ...queryOf(query), limit: PAGE_COUNT, 'body-max': PREVIEW_BYTES };
  const until = Date.now() + SEARCH_MS;
  let page = await get(where, wanted, signal);
  const items = [...page.items];
  let undecoded = page.undecoded ?? 0;
  while (page.next && items.length < ENOUGH_MATCHES && Date.now() < until) {
    page = await get(where, { ...wanted, cursor: page.next }, signal);
    items.push(...page.items);
    undecoded += page.undecoded ?? 0;
  }
  return { items, next: page.next, paused: page.paused && items.length < ENOUGH_MATCHES, undecoded };
}

export const Messages = defineComponent({
  props: { topic: String, partitions: Number },
  setup(props) {
    const mayFollow = () => (hasRole('reader') || !props.topic.startsWith('%')) && !(['field', 'key-field'].includes(route.query.by) && route.query.q);
    const isLive = () => mayFollow() && route.query.live && !route.query.cursor;
    const shown = () => {
      const { at, tab, live, ...query } = route.query;
      return query;
    };
    const list = useLoaded(shown, (signal) => find(props.topic, route.query, signal));
    let stream = null;
    watch(() => [Boolean(isLive()), JSON.stringify(shown())], () => {
      if (stream) stream.close();
      stream = isLive() ? follow() : null;
    }, { immediate: true });
    onUnmounted(() => stream && stream.close());

    /** Prepends new messages as they arrive, up to a limit. */
    function follow() {
      const { by = 'text', q } = route.query;
      const source = new EventSource('api/v1/events?' + new URLSearchParams({ tail: props.topic, ...(by in FOLLOWED ? filterOf(by, q) : {}) }));
      source.addEventListener('messages', (event) => {
        const news = JSON.parse(event.data).reverse()
          .filter((message) => by !== 'binary-key' || !q || rawKeyOf(message) === '0x' + q.trim().toLowerCase().replace(/^0x/, ''));
        if (list.data) list.data = { items: [...news, ...list.data.items].slice(0, LIVE_MAX) };
      });
      return source;
    }

    function tools() {
      const { live, by, q } = route.query;
      const isSingle = by === 'id' && Boolean(q); // its panel has Download
      return h('span', { class: 'tools' }, [
        list.isLoading && !live && h('span', t('Searching…')),
        mayFollow() && h('button', {
          type: 'button', 'aria-pressed': String(Boolean(live)), class: ['small', { primary: live }], title: t('Show new messages as they arrive'),
          onClick: () => change({ live: live ? '' : 1, cursor: '', order: '' }),
        }, t('Live')),
        !isSingle && button(t('Export'), () => exportMessages(path`topics/${props.topic}/messages/export`, exported(route.query)), { isSmall: true }),
      ]);
    }

    /** A key alone is looked up in the index, which returns only one page. With an order, the topic is scanned. */
    function keyLimitNotice() {
      const { by, q, order, cursor } = route.query;
      const mayHaveMore = q && (by === 'key' || by === 'binary-key') && !order && !cursor && list.data?.items.length >= PAGE_COUNT && !list.data.next;
      return mayHaveMore && [t('Older messages may have this key too.'), ' ', button(t('List all, oldest first'), () => change({ order: 'oldest', live: '' }), { isSmall: true })];
    }

    return () => {
      const { by = 'text', q, at } = route.query;
      const isFiltered = q || route.query.from || route.query.to || route.query.number || route.query.partition || route.query.broker;
      return [
        h('div', { class: 'filters' }, [
          filterChoice(t('Order'), 'order', [['', t('Newest first')], ['oldest', t('Oldest first')]]),
          h('label', [t('Search by'), h('select', { onChange: (event) => change({ by: event.target.value, cursor: '' }) },
            Object.entries(BY).map(([value, text]) => h('option', { value, selected: value === by }, t(text))))]),
          filterField(t(BY[by] || BY.text), 'q', { isWide: true, placeholder: HINTS[by] }),
          filterField(t('Start time'), 'from', { type: 'datetime-local' }),
          filterField(t('End time'), 'to', { type: 'datetime-local' }),
          props.partitions > 0 && props.partitions <= PARTITIONS_LISTED_MAX && filterChoice(t('Partition'), 'number',
            [['', t('All')], ...Array.from({ length: props.partitions }, (_, partition) => [String(partition), number(partition)])]),
          props.partitions > PARTITIONS_LISTED_MAX && filterField(t('Partition'), 'number', { type: 'number' }),
          route.query.broker && filterChoice(t('Broker'), 'broker', [['', t('All')], [route.query.broker, route.query.broker]]),
          (route.query.number || route.query.partition) && filterField(t('Offset'), 'offset', { type: 'number' }),
        ]),
        h('div', { class: ['split wide-list', { choosing: at }] }, [
          h('div', { class: 'list' }, card(t('Messages'), tools(), ...table(t('Messages'), columns(props.topic), list, {
            key: place, chosen: (message) => place(message) === at, foot: pager(list, keyLimitNotice()),
            none: isFiltered
              ? empty(route.query.cursor ? t('No further matches') : t('No matching messages'), null, [
                q && by === 'key' && button(t('Search by ordering key'), () => change({ by: 'ordering-key', cursor: '' })), ' ',
                button(t('Show all'), () => change({ q: '', from: '', to: '', number: '', partition: '', broker: '', offset: '', cursor: '' })),
              ])
              : empty(t('The topic is empty'), t('Messages stay here until the retention period ends, even after they are consumed.'), may('send', 'topic', props.topic) && button(t('Send message'), () => sendTo(props.topic))),
          }))),
          at && h(Chosen, { key: at, topic: props.topic, at, class: 'side' }),
        ]),
      ];
    };
  },
});

/** Each shard has its own partitions, so the position includes the broker name. */
const place = ({ partition, offset, broker }) => [partition, offset, ...(broker ? [broker] : [])].join('-');

function columns(topic) {
  const opened = (message) => to(['topics', topic], { ...route.query, at: place(message) });
  return [
    { title: t('Stored at'), class: 'keep', cell: (message) => h('a', { href: opened(message) }, clock(message.stored)) },
    { title: t('Key'), class: 'name', cell: (message) => keyOf(message) && mono(keyOf(message)) },
    { title: t('Tag'), cell: (message) => message.tag && tag(message.tag) },
    { title: t('Body'), class: 'text', cell: (message) => {
      const text = preview(message);
      return h('a', { class: 'body', href: opened(message) },
        text?.trim() ? mono(text) : h('span', { class: 'muted' }, [t('{n} byte{n:s}', { n: message.bodyBytes }), schemaOf(message.decodedBody)].filter(Boolean).join(' · ')));
    } },
    { title: t('Partition : offset'), num: true, class: 'secondary keep', cell: (message) => h('span', { class: 'muted', title: t('Partition {partition}, offset {offset}', placeOf(message)) }, partitionOf(message) + ' : ' + number(message.offset)) },
  ];
}

const Chosen = defineComponent({
  props: { topic: String, at: String },
  setup(props) {
    const [partition, offset, ...broker] = props.at.split('-');
    const message = useLoaded(() => props.at, async (signal) => {
      const page = await get(path`topics/${props.topic}/messages`, { partition, offset, broker: broker.join('-'), limit: 1, 'body-max': SHOWN_BYTES_MAX }, signal);
      const found = page.items[0];
      return found && String(found.offset) === offset ? found : { isGone: true };
    });
    return () => h('section', { class: 'card detail', 'aria-label': t('Message') }, [
      h('p', { class: 'back' }, link('← ' + t('Back to list'), to(route.parts, { ...route.query, at: '' }))),
      message.problem ? problemBox(message.problem, message.reload)
        : !message.data ? waiting()
          : message.data.isGone ? empty(t('Message not found'), t('The message was deleted by retention.'))
            : messageView(message.data, props.topic),
    ]);
  },
});

/** Links a retry or dead letter to its original message. */
function origin({ properties }) {
  const topic = properties.DLQ_ORIGIN_TOPIC || properties.RETRY_TOPIC;
  return topic && properties.ORIGIN_MESSAGE_ID && link(topic, to(['topics', topic, properties.ORIGIN_MESSAGE_ID]));
}

export const loadWhole = (topic, message) => get(path`topics/${topic}/messages/${message.offsetId}`);

/** The details of a message. @param actions replaces the default buttons */
export function messageView(message, topic, { actions, more = [] } = {}) {
  const [own, noted] = propertiesOf(message);
  const whole = () => (message.truncated ? loadWhole(topic, message) : message);
  return [
    h('h2', { class: 'wrap mono' }, keyOf(message) || message.id),
    h('div', { class: 'actions left' }, actions || [
      may('send', 'topic', topic) && button(t('Edit and resend'), async () => sendTo(topic, await whole()), { isSmall: true }),
      link(t('Trace'), to(['topics', topic, message.offsetId]), { class: 'button small' }),
    ]),
    facts([
      ...more,
      [t('Stored at'), fullTime(message.stored)],
      [t('Sent at'), [fullTime(message.sent), h('span', { class: 'muted' }, ' ' + t('from {address}', { address: message.sender }))]],
      [t('Partition'), partitionOf(message)],
      [t('Offset'), number(message.offset)],
      [t('Broker'), message.broker && mono(message.broker)],
      [t('Original message'), origin(message)],
      [t('Message ID'), keyOf(message) && mono(message.id)],
      [t('Key'), keyOf(message) && mono(keyOf(message))],
      [t('Schema of the key'), schemaOf(message.decodedKey)],
      [t('Tag'), message.tag && tag(message.tag)],
      [t('Retries'), message.attempts > 0 && number(message.attempts)],
      ...headersOf(message, own).map(([name, value]) => [mono(name), mono(value)]),
    ]),
    h(Body, { message, loadAll: () => loadWhole(topic, message) }),
    noted.length > 0 && h('details', { style: { marginTop: '12px' } }, [
      h('summary', { class: 'muted' }, t('{n} system propert{n:y|ies}', { n: noted.length })),
      facts(noted.map(([name, value]) => [mono(name), mono(value)])),
    ]),
  ];
}
