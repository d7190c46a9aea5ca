// The messages of a topic: a list on the left, the chosen one on the right.
import { defineComponent, h } from '../lib/vue.js';
import { get, path, server } from '../core/api.js';
import { search, useLoaded } from '../core/load.js';
import { base64Of, headersOf, keyOf, preview, propertiesOf } from '../core/message.js';
import { topicLabel } from '../core/names.js';
import { byNumber, partitionOf, placeOf } from '../core/partition.js';
import { change, route, to } from '../core/route.js';
import { hasRole, may } from '../core/session.js';
import { fullTime, number, phrase, t } from '../core/text.js';
import { button, card, clock, empty, facts, link, mono, problemBox, tag, waiting } from '../parts/basics.js';
import { Body, schemaOf, SHOWN_BYTES_MAX } from '../parts/body.js';
import { ask } from '../parts/dialog.js';
import { exportMessages } from '../parts/export.js';
import { filterChoice, filterField } from '../parts/filter.js';
import { sendTo } from '../parts/send.js';
import { pager, table } from '../parts/table.js';

const PREVIEW_BYTES = 400;
const PARTITIONS_CHECKED_MAX = 1000;
const PARTITIONS_LISTED_MAX = 256;
const LIVE_MAX = 200;
const LIVE_MS = 1000;
const CATCH_UP_MS = 200;

/** The label of each search mode. */
const BY = { text: phrase('Body contains'), field: phrase('JSON field'), 'key-field': phrase('Field of the key'), key: phrase('Key'), 'ordering-key': phrase('Ordering key'), 'binary-key': phrase('Binary key'), tag: phrase('Tag'), id: phrase('Message ID'), sql: phrase('SQL filter') };
const HINTS = { text: 'paid', field: 'customer.id=42', 'key-field': 'id=42', key: '42', 'ordering-key': 'customer-7', 'binary-key': '0x00ff', tag: 'paid', id: 'AC11…', sql: "region = 'north' AND amount > 100" };

/** The search as a parameter of the REST API. */
function filterOf(by, q) {
  if (!q) return {};
  return { [by && by !== 'id' ? by : 'text']: by === 'binary-key' ? base64Of(q) : q };
}

/** The URL's query without the filters that the page hides. */
function inForce({ at, tab, live, offset, ...query }) {
  if (query.by === 'id') return { by: 'id', q: query.q, cursor: query.cursor };
  return { ...query, offset: query.number || query.partition ? offset : undefined };
}

const isById = ({ by, q }) => by === 'id' && Boolean(q);
const orderOf = ({ order, offset }) => order || (offset ? 'oldest' : 'newest');

function filtersOf({ number: partitionNumber, partition, broker, from, to: until, by, q }) {
  return {
    ...(partitionNumber ? { 'partition-number': partitionNumber } : { partition, broker }),
    from: from && new Date(from).toISOString(), to: until && new Date(until).toISOString(), ...filterOf(by, q),
  };
}

/** The default order is left out, because a key is looked up in the index only without one. */
function queryOf(query) {
  const isDefault = orderOf(query) === 'newest' && !query.offset && !query.from;
  return { ...filtersOf(query), offset: query.offset, order: isDefault ? undefined : orderOf(query) };
}

function find(topic, query, signal, previous, show) {
  const wanted = isById(query) ? { id: query.q.trim() || query.q } : { ...queryOf(query), cursor: query.cursor };
  return search(path`topics/${topic}/messages`, { ...wanted, 'body-max': PREVIEW_BYTES }, signal, show);
}

/** Whether the topic still has all these messages, which a purge, retention or its deletion may have taken. */
async function hasAll(topic, messages, signal) {
  if (messages.length === 0) return true;
  const { items, next } = await get(path`topics/${topic}/partitions`, { limit: PARTITIONS_CHECKED_MAX }, signal);
  return messages.every(({ partition, broker, offset, stored }) => {
    const own = items.find((one) => one.partition === partition && one.broker === broker);
    if (!own) return Boolean(next);
    const isOfEarlierTopic = Date.parse(stored) < Date.parse(own.oldest);
    return offset >= own.firstOffset && offset < own.endOffset && !isOfEarlierTopic;
  });
}

const newestFirst = (one, other) => Date.parse(other.stored) - Date.parse(one.stored)
  || partitionOf(one).localeCompare(partitionOf(other)) || other.offset - one.offset;

/** Adds the new messages to the previous list. The first call takes the topic's end before it lists, so that there is no gap. */
async function follow(topic, query, signal, before, show) {
  const previous = before && await hasAll(topic, before.items, signal) ? before : null;
  const news = await get(path`topics/${topic}/tail`, { ...filtersOf(query), cursor: previous?.end, limit: LIVE_MAX, 'body-max': PREVIEW_BYTES }, signal);
  const list = previous || await find(topic, query, signal, null, show);
  const all = [...new Map([...list.items, ...news.items].map((message) => [place(message), message])).values()].sort(newestFirst);
  return {
    ...list, ...(all.length > LIVE_MAX && { next: undefined, isCut: true }),
    items: all.slice(0, LIVE_MAX), undecoded: list.undecoded + (news.undecoded ?? 0), end: news.next, isBehind: news.paused, searchMs: 0,
  };
}

const FIRST_PARTITION = { number: '0' };

export const Messages = defineComponent({
  props: { topic: String, partitions: Number },
  setup(props) {
    const shown = () => inForce(route.query);
    const mayFollow = () => (hasRole('reader') || !props.topic.startsWith('%')) && !isById(shown());
    const isLive = () => Boolean(route.query.live) && mayFollow() && orderOf(shown()) === 'newest' && !shown().offset && !shown().cursor;
    // A shard that was missing has no end yet, so the list begins again when the shard returns.
    const list = useLoaded(() => [shown(), isLive(), server.missing.join()], async (signal, previous, show) => {
      const read = (query) => (isLive() ? follow : find)(props.topic, query, signal, previous, show);
      const ofOne = async () => ({ ...await read({ ...shown(), ...FIRST_PARTITION }), isOfOne: true });
      return previous?.isOfOne ? ofOne() : read(shown()).catch((failure) => {
        if (failure.field === 'partition' && failure.value === 'none') return ofOne();
        throw failure;
      });
    }, { every: () => isLive() && (list.data?.isBehind ? CATCH_UP_MS : LIVE_MS) });

    // A partition that was removed stays readable until it is empty, and the topic's count leaves it out.
    const partitions = useLoaded(() => props.partitions, (signal) => get(path`topics/${props.topic}/partitions`, { limit: PARTITIONS_LISTED_MAX }, signal));

    function tools() {
      const exported = () => queryOf({ ...shown(), ...(list.data?.isOfOne && FIRST_PARTITION) });
      return h('span', { class: 'tools' }, [
        list.isLoading && !list.data?.running && h('span', t('Searching…')),
        mayFollow() && h('button', {
          type: 'button', 'aria-pressed': String(isLive()), class: ['small', { primary: isLive() }], title: t('Show new messages as they arrive'),
          onClick: () => change({ live: isLive() ? '' : 1, cursor: '', order: '', offset: '' }),
        }, t('Live')),
        !isById(shown()) && button(t('Export'), () => exportMessages(path`topics/${props.topic}/messages/export`, exported()), { isSmall: true }),
      ]);
    }

    function notices() {
      return [
        list.data?.isOfOne && h('p', { class: 'selection', role: 'status' }, t('The topic has too many partitions to list together, so this is partition 0. Enter another one above.')),
        list.data?.isBehind && h('div', { class: 'selection', role: 'status' }, [
          h('b', t('Live is behind.')), t('Newer messages are waiting.'), button(t('Jump to the newest'), () => list.reload(), { isSmall: true }),
        ]),
      ];
    }

    /** A key alone is looked up in the index, which returns only one page. With an order, the topic is scanned. */
    function limitNotice() {
      if (list.data?.isCut) return t('Live keeps the newest {n} messages.', { n: LIVE_MAX });
      return list.data?.truncated && [t('Older messages may have this key too.'), ' ', button(t('List all, oldest first'), () => change({ order: 'oldest', live: '' }), { isSmall: true })];
    }

    function rangeFilters({ number: partitionNumber, partition, broker }) {
      const numbered = byNumber(partitions.data?.items ?? []).filter((one) => one.partitionNumber !== undefined);
      return [
        filterField(t('Start time'), 'from', { type: 'datetime-local' }),
        filterField(t('End time'), 'to', { type: 'datetime-local' }),
        partition && !partitionNumber ? filterField(t('Partition'), 'partition', { type: 'number' })
          : partitions.data?.next ? filterField(t('Partition'), 'number', { type: 'number' })
            : filterChoice(t('Partition'), 'number', [['', t('All')], ...numbered.map((one) => [partitionOf(one), partitionOf(one)])]),
        broker && !partitionNumber && filterChoice(t('Broker'), 'broker', [['', t('All')]]),
        (partitionNumber || partition) && filterField(t('Offset'), 'offset', { type: 'number' }),
      ];
    }

    return () => {
      const query = shown();
      const { by = 'text', q } = query;
      const { at } = route.query;
      const isFiltered = q || query.from || query.to || query.number || query.partition || query.broker || list.data?.isOfOne;
      return [
        h('div', { class: 'filters' }, [
          by !== 'id' && filterChoice(t('Order'), 'order', [['newest', t('Newest first')], ['oldest', t('Oldest first')]], orderOf(query)),
          filterChoice(t('Search by'), 'by', Object.entries(BY).map(([value, text]) => [value, t(text)]), by),
          filterField(t(BY[by] || BY.text), 'q', { isWide: true, placeholder: HINTS[by] }),
          by !== 'id' && rangeFilters(query),
        ]),
        h('div', { class: ['split wide-list', { choosing: at }] }, [
          h('div', { class: 'list' }, card(t('Messages'), tools(), notices(), ...table(t('Messages'), columns(props.topic), list, {
            key: place, chosen: (message) => place(message) === at, foot: pager(list, limitNotice()),
            none: isFiltered || query.cursor
              ? empty(query.cursor ? t('No further matches') : isById(query) ? t('Message not found') : t('No matching messages'), null, [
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
          : message.data.isGone ? empty(t('Message not found'), t('The message was deleted by retention or a purge.'))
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

/** A cell with the beginning of a body, which opens a message that is not in its topic yet. */
export function pendingBody(topic, message, options) {
  async function open() {
    const whole = message.truncated && options.loadAll ? await options.loadAll() : message;
    ask({ title: topicLabel(topic), isWide: true, more: () => h('div', messageView(whole, topic, { ...options, isPending: true })) });
  }
  return h('button', { type: 'button', class: 'body', onClick: open }, mono(preview(message)?.trim() || t('{n} byte{n:s}', { n: message.bodyBytes })));
}

/**
 * The details of a message.
 *
 * @param actions replaces the default buttons
 * @param isPending whether the message has no partition and offset yet
 * @param loadAll loads the message with its whole body; null if nothing can
 */
export function messageView(message, topic, { actions, more = [], isPending, loadAll = () => loadWhole(topic, message) } = {}) {
  const [own, noted] = propertiesOf(message);
  const whole = () => (message.truncated ? loadAll() : message);
  return [
    h('h2', { class: 'wrap mono' }, keyOf(message) || message.id),
    h('div', { class: 'actions left' }, actions || [
      may('send', 'topic', topic) && button(t('Edit and resend'), async () => sendTo(topic, await whole()), { isSmall: true }),
      link(t('Trace'), to(['topics', topic, message.offsetId]), { class: 'button small' }),
    ]),
    facts([
      ...more,
      [t('Stored at'), fullTime(message.stored)],
      [t('Sent at'), [fullTime(message.sent), message.sender && h('span', { class: 'muted' }, ' ' + t('from {address}', { address: message.sender }))]],
      [t('Partition'), !isPending && partitionOf(message)],
      [t('Offset'), !isPending && number(message.offset)],
      [t('Broker'), message.broker && mono(message.broker)],
      [t('Original message'), origin(message)],
      [t('Message ID'), keyOf(message) && mono(message.id)],
      [t('Key'), keyOf(message) && mono(keyOf(message))],
      [t('Schema of the key'), schemaOf(message.decodedKey)],
      [t('Tag'), message.tag && tag(message.tag)],
      [t('Retries'), message.attempts > 0 && number(message.attempts)],
      ...headersOf(message, own).map(([name, value]) => [mono(name), mono(value)]),
    ]),
    h(Body, { message, loadAll }),
    noted.length > 0 && h('details', { style: { marginTop: '12px' } }, [
      h('summary', { class: 'muted' }, t('{n} system propert{n:y|ies}', { n: noted.length })),
      facts(noted.map(([name, value]) => [mono(name), mono(value)])),
    ]),
  ];
}
