// Who did what when.
import { defineComponent, h } from '../lib/vue.js';
import { get } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { change, route } from '../core/route.js';
import { t } from '../core/text.js';
import { button, card, clock, empty, head, mono } from '../parts/basics.js';
import { filterField } from '../parts/filter.js';
import { pager, table } from '../parts/table.js';

export const Changes = defineComponent(() => {
  const list = useLoaded(() => [route.query.text, route.query.cursor], (signal) => {
    const { text, cursor } = route.query;
    return get('audit', { text, cursor }, signal);
  }, { every: 5000 });
  return () => [
    head(t('Who did what')),
    h('div', { class: 'filters' }, filterField(t('Contains'), 'text', { isWide: true, placeholder: 'billing' })),
    card(null, null, ...table(t('Who did what'), [
      { title: t('When'), class: 'keep', cell: (deed) => clock(deed.time) },
      { title: t('Who'), class: 'name', cell: (deed) => deed.who },
      { title: t('Did'), class: 'keep', cell: (deed) => deed.action },
      { title: t('To'), class: 'name', cell: (deed) => deed.subject },
      { title: t('Details'), optional: true, class: 'text', cell: (deed) => mono(details(deed.details)) },
    ], list, {
      key: (deed) => deed.time + deed.action + deed.subject, foot: pager(list),
      none: route.query.text
        ? empty(t('Nothing like that was done'), null, button(t('Show all'), () => change({ text: '' })))
        : empty(t('Nobody changed anything yet'), t('What people change here, by the REST API or the command line is noted, with who it was.')),
    })),
  ];
});

const details = (all) => Object.entries(all).map(([name, value]) => name + '=' + (typeof value === 'string' ? value : JSON.stringify(value))).join(' ');
