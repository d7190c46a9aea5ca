// The audit log.
import { defineComponent, h } from '../lib/vue.js';
import { search, useLoaded } from '../core/load.js';
import { change, route } from '../core/route.js';
import { serverText, t } from '../core/text.js';
import { button, card, clock, empty, head, mono, tag } from '../parts/basics.js';
import { filterField } from '../parts/filter.js';
import { pager, table } from '../parts/table.js';

export const Audit = defineComponent(() => {
  const list = useLoaded(() => [route.query.text, route.query.cursor], (signal, previous, show) => {
    const { text, cursor } = route.query;
    return search('audit', { text, cursor }, signal, show);
  }, { every: () => (route.query.text ? 30000 : 5000) });
  return () => [
    head(t('Audit log')),
    h('div', { class: 'filters' }, filterField(t('Search'), 'text', { isWide: true, placeholder: 'billing' })),
    card(null, null, ...table(t('Audit log'), [
      { title: t('Time'), class: 'keep', cell: (entry) => clock(entry.time) },
      { title: t('User'), class: 'name', cell: (entry) => entry.who },
      { title: t('Action'), class: 'keep', cell: (entry) => [serverText(entry.action), /^(refused|failed)/.test(entry.details.outcome) && [' ', tag(t('failed'), 'bad')]] },
      { title: t('Resource'), class: 'name', cell: (entry) => entry.subject },
      { title: t('Details'), class: 'wrap', cell: (entry) => mono(details(entry.details)) },
    ], list, {
      key: (entry, at) => at, foot: pager(list),
      none: route.query.text
        ? empty(t('No matching entries'), null, button(t('Show all'), () => change({ text: '' })))
        : empty(t('No entries yet'), t('Changes made in the console, the REST API and the command line appear here.')),
    })),
  ];
});

const details = (all) => Object.entries(all).map(([name, value]) => name + '=' + (typeof value === 'string' ? value : JSON.stringify(value))).join(' ');
