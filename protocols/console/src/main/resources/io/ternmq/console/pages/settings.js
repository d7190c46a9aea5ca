// How the server is set, and where each value comes from. Read-only: settings are changed where the server is started.
import { defineComponent, h } from '../lib/vue.js';
import { get, postText } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { change, route } from '../core/route.js';
import { bytes, fullTime, t } from '../core/text.js';
import { button, card, facts, head, mono, tag } from '../parts/basics.js';
import { download } from '../parts/body.js';
import { ask, say } from '../parts/dialog.js';
import { filterField } from '../parts/filter.js';
import { table } from '../parts/table.js';

export const Settings = defineComponent(() => {
  const settings = useLoaded(() => 0, (signal) => get('settings', {}, signal));
  const identity = useLoaded(() => 0, (signal) => get('server', {}, signal));
  const host = useLoaded(() => 0, (signal) => get('host', {}, signal), { every: 10000 });

  return () => {
    const { text = '', changed } = route.query;
    const all = settings.data ? settings.data.items : [];
    const found = all.filter((one) => (!changed || one.source !== 'default')
      && (one.key + ' ' + one.doc + ' ' + one.value).toLowerCase().includes(text.toLowerCase()));
    const server = identity.data;
    return [
      head(t('Settings'), null, [
        button(t('Export topics and groups'), exportDefinitions), button(t('Import'), importDefinitions),
      ]),
      card(t('Server'), null, h('div', { class: 'pad' }, facts([
        [t('Version'), server && server.product + ' ' + server.version],
        [t('Name'), server && server.broker + ' · ' + server.cluster],
        [t('Clients connect to'), server && mono(server.address)],
        [t('Runs since'), server && fullTime(server.started)],
        [t('Disk'), host.data && t('{free} free of {all}', { free: bytes(host.data.diskFreeBytes), all: bytes(host.data.diskBytes) })],
        [t('Memory'), host.data && t('{used} of {all} used', { used: bytes(host.data.heapUsedBytes), all: bytes(host.data.heapBytes) })],
      ]))),
      h('div', { class: 'filters', style: { marginTop: '16px' } }, [
        filterField(t('Find a setting'), 'text', { isWide: true, placeholder: 'retention' }),
        h('label', { class: 'check' }, [
          h('input', { type: 'checkbox', checked: Boolean(changed), onChange: (event) => change({ changed: event.target.checked ? 1 : '' }) }),
          h('span', t('Only those that somebody set')),
        ]),
      ]),
      card(null, null, ...table(t('Settings'), [
        { title: t('Setting'), class: 'high', cell: (one) => [mono(one.key), h('div', { class: 'muted doc' }, one.doc)] },
        { title: t('Value'), class: 'wrap high given', cell: (one) => (one.value === '' ? '–' : mono(one.value)) },
        { title: t('Comes from'), optional: true, class: 'high', cell: (one) => (one.source === 'default' ? h('span', { class: 'muted' }, t('default')) : tag(one.source)) },
      ], { data: settings.data && { items: found }, problem: settings.problem, reload: settings.reload }, { key: (one) => one.key })),
    ];
  };
});

async function exportDefinitions() {
  const definitions = await get('definitions');
  download('ternmq-definitions.json', [JSON.stringify(definitions, null, 2)], 'application/json');
}

function importDefinitions() {
  ask({
    title: t('Import topics and groups'),
    text: t('Topics and groups of the document are made or changed; others stay as they are. No message is touched.'),
    isWide: true,
    fields: [{ name: 'document', type: 'textarea', rows: 14, isRequired: true, label: t('What another server exported') }],
    action: t('Import'),
    async submit({ document }) {
      await postText('definitions', document);
      say(t('Imported'));
    },
  });
}
