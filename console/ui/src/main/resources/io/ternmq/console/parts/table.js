// Tables with sorting and pagination, both kept in the URL.
import { h } from '../lib/vue.js';
import { change, route } from '../core/route.js';
import { t } from '../core/text.js';
import { bar, button, empty, problemBox, waiting } from './basics.js';

/** The previous page's cursor by cursor, since the API only pages forward. */
const before = new Map();

/**
 * @param columns {title, cell(row), num, class, sort}; sort is the value in the URL
 * @param list what useLoaded gives, with items
 */
export function table(name, columns, list, { key, chosen, none, sort, foot } = {}) {
  const items = list.data && list.data.items;
  if (!items) return [list.problem ? problemBox(list.problem, list.reload) : waiting()];
  return [
    problemBox(list.problem, list.reload),
    ...searchNotices(list.data),
    items.length === 0 && list.data.running ? null : items.length === 0 && !list.data.next ? none || empty(t('No data')) : h('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': name }, h('table', [
      h('caption', { class: 'unseen' }, name),
      h('thead', h('tr', columns.map((column) => head(column, sort)))),
      h('tbody', items.map((row, at) => h('tr', { key: key(row, at), class: { chosen: chosen && chosen(row) } },
        columns.map((column) => h('td', { class: classes(column), 'data-title': titleOf(column) }, [column.cell(row)]))))),
    ])),
    list.data.truncated && !foot && h('p', { class: 'pad muted' }, t('The list is cut off. There may be more.')),
    !list.data.running && foot,
  ];
}

/** Says that a search is incomplete, because a short list would otherwise pass for the whole result. */
function searchNotices({ items, running, undecoded }) {
  return [
    running && searchProgress(running, items.length),
    undecoded > 0 && h('p', { class: 'pad muted' }, t('The search skipped {n} record{n:s} that it could not decode.', { n: undecoded })),
  ];
}

function searchProgress(running, matches) {
  const { isPaused, unexamined, most } = running;
  function toggle() {
    running.isPaused = !isPaused;
    if (isPaused) running.resume?.();
  }
  return h('div', { class: 'selection', role: 'status' }, [
    h('b', isPaused ? t('The search is paused.') : t('Searching…')),
    h('span', t('{n} match{n:es} so far.', { n: matches })),
    most > 0 && [bar(1 - unexamined / most), h('span', t('About {n} message{n:s} left to examine.', { n: unexamined }))],
    button(isPaused ? t('Continue the search') : t('Pause'), toggle, { isSmall: true }),
  ]);
}

function turn(to) {
  change({ cursor: to });
  document.querySelector('main').scrollIntoView({ block: 'start' });
}

function turnForward(next) {
  before.set(next, route.query.cursor || '');
  turn(next);
}

/** The broker column, shown only with several shards. */
export const ofBrokers = ({ data }) => (data && data.items.some(({ broker }) => broker)
  ? [{ title: t('Broker'), class: 'name', cell: (row) => row.broker }] : []);

function classes(column) {
  return [column.class, { num: column.num, sortable: column.sort }];
}

/** On a phone each row is a card, whose cells show their own titles. */
const titleOf = (column) => (typeof column.title === 'string' ? column.title : undefined);

function head(column, sort) {
  if (!column.sort) return h('th', { scope: 'col', class: classes(column) }, column.title);
  const isSorted = sort === column.sort;
  const direction = column.num ? 'descending' : 'ascending';
  return h('th', { scope: 'col', class: classes(column), 'aria-sort': isSorted ? direction : undefined },
    h('button', {
      type: 'button', class: ['sort', { sorted: isSorted }], onClick: () => change({ sort: column.sort, cursor: '' }),
    }, [column.title, h('span', { 'aria-hidden': 'true' }, isSorted ? (column.num ? ' ↓' : ' ↑') : '')]));
}

/** First, previous and next page. Nothing when there is only one. */
export function pager(list, text) {
  const next = list.data && list.data.next;
  const cursor = route.query.cursor || '';
  if (!next && !cursor) return text ? h('div', { class: 'pager' }, text) : null;
  return h('nav', { class: 'pager', 'aria-label': t('Pagination') }, [
    text && h('span', text),
    button(t('First page'), () => turn(''), { isSmall: true, isDisabled: !cursor }),
    button(t('Previous'), () => turn(before.get(cursor)), { isSmall: true, isDisabled: !before.has(cursor) }),
    button(t('Next'), () => turnForward(next), { isSmall: true, isDisabled: !next }),
  ]);
}
