// A group's fair keys: those with the largest lag, and the editors of their settings.
import { defineComponent, h } from '../lib/vue.js';
import { get, path, post } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { may } from '../core/session.js';
import { number, t } from '../core/text.js';
import { button, card, empty, mono, tag } from './basics.js';
import { ask } from './dialog.js';
import { table } from './table.js';

export const HEADER = 'fair.header';
const KEYS_MAX = 50;

export const FairKeys = defineComponent({
  props: { group: Object },
  setup(props) {
    const { name } = props.group;
    const keys = useLoaded(() => 0, (signal) => get(path`groups/${name}/fair-keys`, { limit: KEYS_MAX }, signal), { every: 5000 });
    const editor = (label, row) => may('manage', 'group', name) && button(label, () => editKey(name, row), { isSmall: true, kind: 'quiet' });
    return () => card(t('Fair keys'), editor(t('Edit another key'), {}), ...table(t('Fair keys'), [
      { title: t('Key'), class: 'name', cell: (row) => [row.key ? mono(row.key) : '–', ' ', row.paused && tag(t('paused'), 'warn')] },
      { title: t('Lag'), num: true, cell: (row) => number(row.lagMessages) },
      { title: t('In flight'), num: true, cell: (row) => number(row.inFlight) + (row.concurrency ? ' / ' + number(row.concurrency) : '') },
      { title: t('Rate limit'), num: true, cell: (row) => (row.ratePerSecond ? row.ratePerSecond + '/s' : '–') },
      { title: t('Weight'), num: true, cell: (row) => number(row.weight) },
      { title: h('span', { class: 'unseen' }, t('Actions')), cell: (row) => editor(t('Edit key'), row) },
    ], keys, { key: (row) => row.key, none: empty(t('The consumers have found no waiting messages')) }));
  },
});

const concurrencyField = () => ({ type: 'number', min: 0, label: t('Concurrency limit'), hint: t('Leased messages of a key. 0 means no limit.') });
const rateField = () => ({ type: 'number', min: 0, step: 'any', label: t('Rate limit'), hint: t('Messages of a key per second. 0 means no limit.') });

/** Sends only what was edited, so that the key keeps following the group's other limits. */
function editKey(group, row) {
  const isShown = (values) => !values.reset;
  ask({
    title: row.key ? t('Edit {name}', { name: row.key }) : t('Edit key'),
    fields: [
      { name: 'key', label: t('Key'), value: row.key, isShown: () => row.key === undefined },
      { name: 'paused', type: 'checkbox', value: Boolean(row.paused), label: t('Pause'), isShown },
      { name: 'weight', type: 'number', min: 1, max: 1000, value: row.weight, label: t('Weight'), isShown },
      { name: 'concurrency', value: row.concurrency, isShown, ...concurrencyField() },
      { name: 'ratePerSecond', value: row.ratePerSecond, isShown, ...rateField() },
      { name: 'reset', type: 'checkbox', value: false, label: t('Use the group’s settings') },
    ],
    action: t('Save'),
    async submit({ key, reset }, edited) {
      const numbers = Object.fromEntries(['weight', 'concurrency', 'ratePerSecond']
        .filter((field) => field in edited).map((field) => [field, Number(edited[field])]));
      await post(path`groups/${group}/fair-keys`, reset ? { key, reset } : { key, paused: edited.paused, ...numbers });
    },
  });
}

/** The fields for the group's editor, which are named after their attributes. */
export function fairFields({ attributes }) {
  const isShown = (values) => values[HEADER];
  return [
    { name: HEADER, label: t('Header of fair keys'), hint: t('Its values share the consumers in turn. Clearing it removes all settings of fair keys.') },
    { name: 'fair.concurrency', isShown, ...concurrencyField() },
    { name: 'fair.rate', isShown, ...rateField() },
  ].map((field) => ({ ...field, value: attributes[field.name] }));
}

/** Turns the edited fields of the group's editor into a request, where the fair ones are attributes. */
export function withFairAttributes(group, edited) {
  const isFair = ([name]) => name.startsWith('fair.');
  const changes = edited[HEADER] === '' ? Object.keys(group.attributes).map((name) => [name, '']) : Object.entries(edited);
  return {
    ...Object.fromEntries(Object.entries(edited).filter((entry) => !isFair(entry))),
    attributes: changes.some(isFair) ? Object.fromEntries(changes.filter(isFair)) : undefined,
  };
}
