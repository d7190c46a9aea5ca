// The server's settings and their sources. Administrators can change those that need no restart.
import { defineComponent, h } from '../lib/vue.js';
import { del, get, path, postText, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { change, route } from '../core/route.js';
import { has, hasRole } from '../core/session.js';
import { bytes, fullTime, phrase, settingDoc, t } from '../core/text.js';
import { button, card, facts, firstProblem, head, mono, tag } from '../parts/basics.js';
import { download } from '../parts/body.js';
import { ask, say } from '../parts/dialog.js';
import { filterField } from '../parts/filter.js';
import { table } from '../parts/table.js';
import { retentionReview } from './topic.js';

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
          && button(t('Finalize upgrade'), () => finalizeUpgrade(upgrade.data.newestLevel)),
        shards.data && hasRole('operator') && button(t('Add shard'), () => addShard(shards.data.count + 1)),
        button(t('Export definitions'), exportDefinitions), hasRole('operator') && button(t('Import'), importDefinitions),
      ]),
      firstProblem(identity, shards, upgrade, host),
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
          button(t('Edit'), () => edit(one), { isSmall: true }), ' ',
          one.source === 'live' && button(t('Reset'), () => reset(one), { isSmall: true }),
        ] }] : []),
      ], { data: settings.data && { items: found }, problem: settings.problem, reload: settings.reload }, { key: (one) => one.key })),
    ];
  };
});

async function reviewOf({ key }, value) {
  const [, limit] = /^log\.retention-(time|size)$/.exec(key) || [];
  return limit && value && retentionReview({ ...await get('plans/retention', { [limit]: value }), isEstimate: true }, value);
}

function edit(one) {
  const example = { duration: '30s', size: '10GiB' }[/^a (duration|size)/.exec(one.expected)?.[1]];
  ask({
    title: one.key,
    text: t('The value applies to all nodes without a restart, and overrides their configuration until it is reset.'),
    fields: [{ name: 'value', label: t('Value'), value: one.value, hint: settingDoc(one), isRequired: true, needsUnit: Boolean(example), placeholder: example }],
    action: t('Save'),
    review: (values, { value }) => reviewOf(one, value),
    async submit(values, { value }) {
      if (value === undefined) return; // saving would turn the configured value into an override
      await put(path`settings/${one.key}`, { value });
      say(t('Saved {name}', { name: one.key }));
    },
  });
}

function reset(one) {
  ask({
    title: one.key,
    text: t('Each node returns to the value in its configuration.'),
    more: () => facts([[t('Value'), one.configured && mono(one.value + ' → ' + one.configured)]]),
    action: t('Reset setting'),
    review: () => reviewOf(one, one.configured),
    async submit() {
      await del(path`settings/${one.key}`);
      say(t('Saved {name}', { name: one.key }));
    },
  });
}

function finalizeUpgrade(level) {
  ask({
    title: t('Finalize upgrade'),
    text: t('The feature level rises to {n}. The previous version cannot open the data afterwards.', { n: level }),
    action: t('Finalize upgrade'),
    async submit() {
      await put('cluster/upgrade', { level });
      say(t('The upgrade is final'));
    },
  });
}

function addShard(count) {
  ask({
    title: t('Add shard'),
    text: t('There will be {n} shards. New topics use the new shard, and existing topics stay where they are. A shard cannot be removed.', { n: count }),
    action: t('Add shard'),
    async submit() {
      await put('cluster/shards', { count });
      say(t('The shard was added'));
    },
  });
}

async function exportDefinitions() {
  const definitions = await get('definitions');
  download('ternmq-definitions.json', [JSON.stringify(definitions, null, 2)], 'application/json');
}

const CHANGES = { create: phrase('Create'), update: phrase('Edit') };

function changeLine({ action, kind, name, fields, deletes }) {
  return h('li', [
    h('b', t(CHANGES[action])), ' ', mono(kind + ' ' + name),
    action === 'update' && fields.map(({ field, from = '–', to = '–' }) => h('div', mono(`${field}: ${from} → ${to}`))),
    deletes && h('div', h('b', t('Deletes: {text}', { text: deletes }))),
  ]);
}

function importDefinitions() {
  let messagesMax = 0;
  ask({
    title: t('Import definitions'),
    text: t('Creates or updates each entry of the document, including alert rules, channels and users. You see the changes first.'),
    isWide: true,
    fields: [{ name: 'document', type: 'textarea', rows: 14, isRequired: true, label: t('Exported definitions (JSON)') }],
    action: t('Show the changes'),
    async review({ document }) {
      const { changes, notes, messages } = await postText('definitions/apply', document, { preview: true });
      messagesMax = messages;
      return {
        id: JSON.stringify([messages, changes.map(({ deletes, ...change }) => change)]),
        show: () => [changes.length > 0 ? h('ul', changes.map(changeLine)) : t('The server already matches the document.'), notes.map((note) => h('p', note))],
        action: t('Import {n} change{n:s}', { n: changes.length }),
      };
    },
    async submit({ document }) {
      const { changes } = await postText('definitions/apply', document, { 'messages-max': messagesMax });
      say(t('Imported {n} change{n:s}', { n: changes.length }));
    },
  });
}
