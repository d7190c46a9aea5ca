// The server's settings and their sources. Administrators can change those that need no restart.
import { defineComponent, h } from '../lib/vue.js';
import { del, get, path, postText, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { change, route } from '../core/route.js';
import { has, hasRole } from '../core/session.js';
import { bytes, fullTime, settingDoc, t } from '../core/text.js';
import { button, card, facts, head, mono, tag } from '../parts/basics.js';
import { download } from '../parts/body.js';
import { ask, say } from '../parts/dialog.js';
import { filterField } from '../parts/filter.js';
import { table } from '../parts/table.js';

export const Settings = defineComponent(() => {
  const settings = useLoaded(() => 0, (signal) => get('settings', {}, signal), { every: 3000 });
  const identity = useLoaded(() => 0, (signal) => get('server', {}, signal));
  const shards = useLoaded(() => 0, (signal) => (has('cluster') ? get('cluster/shards', {}, signal) : Promise.resolve(null)));
  const upgrade = useLoaded(() => 0, (signal) => (has('cluster') ? get('cluster/upgrade', {}, signal) : Promise.resolve(null)));
  const host = useLoaded(() => 0, (signal) => get('host', {}, signal), { every: 10000 });

  return () => {
    const { text = '', changed } = route.query;
    const all = settings.data ? settings.data.items : [];
    const found = all.filter((one) => (!changed || one.source !== 'default')
      && (one.key + ' ' + settingDoc(one) + ' ' + one.value).toLowerCase().includes(text.toLowerCase()));
    const server = identity.data;
    return [
      head(t('Settings'), null, [
        upgrade.data && upgrade.data.level < upgrade.data.newestLevel && hasRole('admin')
          && button(t('Finalize upgrade'), () => finalizeUpgrade(upgrade.data.newestLevel, upgrade.reload)),
        shards.data && hasRole('operator') && button(t('Add shard'), () => addShard(shards.data.count + 1, shards.reload)),
        button(t('Export definitions'), exportDefinitions), button(t('Import'), importDefinitions),
      ]),
      card(t('Server'), null, h('div', { class: 'pad' }, facts([
        [t('Version'), server && server.product + ' ' + server.version],
        ...(upgrade.data ? [[t('Feature level'), String(upgrade.data.level)]] : []),
        [t('Name'), server && server.broker + ' · ' + server.cluster],
        [t('Advertised address'), server && mono(server.address)],
        ...(shards.data ? [[t('Shards'), String(shards.data.count)]] : []),
        [t('Started at'), server && fullTime(server.started)],
        [t('Disk'), host.data && t('{free} free of {all}', { free: bytes(host.data.diskFreeBytes), all: bytes(host.data.diskBytes) })],
        [t('Memory'), host.data && t('{used} of {all} used', { used: bytes(host.data.heapUsedBytes), all: bytes(host.data.heapBytes) })],
      ]))),
      h('div', { class: 'filters', style: { marginTop: '16px' } }, [
        filterField(t('Search settings'), 'text', { isWide: true, placeholder: 'retention' }),
        h('label', { class: 'check' }, [
          h('input', { type: 'checkbox', checked: Boolean(changed), onChange: (event) => change({ changed: event.target.checked ? 1 : '' }) }),
          h('span', t('Hide defaults')),
        ]),
      ]),
      card(null, null, ...table(t('Settings'), [
        { title: t('Setting'), class: 'high', cell: (one) => [mono(one.key), h('div', { class: 'muted doc' }, settingDoc(one))] },
        { title: t('Value'), class: 'high given', cell: (one) => (one.value === '' ? '–' : mono(one.value)) },
        { title: t('Source'), class: 'high', cell: (one) => (one.source === 'default' ? h('span', { class: 'muted' }, t('default')) : tag(one.source)) },
        ...(hasRole('admin') && all.some((one) => one.isLive) ? [{ title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num', cell: (one) => one.isLive && [
          button(t('Edit'), () => edit(one, settings.reload), { isSmall: true }), ' ',
          one.source === 'live' && button(t('Reset'), () => reset(one, settings.reload), { isSmall: true }),
        ] }] : []),
      ], { data: settings.data && { items: found }, problem: settings.problem, reload: settings.reload }, { key: (one) => one.key })),
    ];
  };
});

const retentionWarning = (one) => one.key.startsWith('log.retention') ? ' ' + t('Messages beyond a lower limit are deleted within seconds.') : '';

function edit(one, done) {
  ask({
    title: one.key,
    text: t('The value applies to all nodes without a restart, and overrides their configuration until it is reset.') + retentionWarning(one),
    fields: [{ name: 'value', label: t('Value'), value: one.value, hint: settingDoc(one), isRequired: true }],
    action: t('Save'),
    async submit(values, { value }) {
      if (value === undefined) return; // saving would turn the configured value into an override
      const saved = await put(path`settings/${one.key}`, { value });
      say(saved.warning ?? t('Saved {name}', { name: one.key }));
      done();
    },
  });
}

function reset(one, done) {
  ask({
    title: one.key,
    text: t('Each node returns to the value in its configuration.') + retentionWarning(one),
    action: t('Reset setting'),
    async submit() {
      await del(path`settings/${one.key}`);
      say(t('Saved {name}', { name: one.key }));
      done();
    },
  });
}

function finalizeUpgrade(level, done) {
  ask({
    title: t('Finalize upgrade'),
    text: t('The feature level rises to {n}. The previous version cannot open the data afterwards.', { n: level }),
    action: t('Finalize upgrade'),
    async submit() {
      await put('cluster/upgrade', { level });
      say(t('The upgrade is final'));
      done();
    },
  });
}

function addShard(count, done) {
  ask({
    title: t('Add shard'),
    text: t('There will be {n} shards. New topics use the new shard, and existing topics stay where they are. A shard cannot be removed.', { n: count }),
    action: t('Add shard'),
    async submit() {
      await put('cluster/shards', { count });
      say(t('The shard was added'));
      done();
    },
  });
}

async function exportDefinitions() {
  const definitions = await get('definitions');
  download('ternmq-definitions.json', [JSON.stringify(definitions, null, 2)], 'application/json');
}

function importDefinitions() {
  ask({
    title: t('Import definitions'),
    text: t('Creates or updates the topics, groups and schedules in the document. Messages and all other definitions stay unchanged.'),
    isWide: true,
    fields: [{ name: 'document', type: 'textarea', rows: 14, isRequired: true, label: t('Exported definitions (JSON)') }],
    action: t('Import'),
    async submit({ document }) {
      await postText('definitions', document);
      say(t('Imported'));
    },
  });
}
