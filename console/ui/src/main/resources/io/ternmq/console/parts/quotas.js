// The quotas of users, with their use.
import { h } from '../lib/vue.js';
import { path, put } from '../core/api.js';
import { bytes, number, phrase, t } from '../core/text.js';
import { bar, button, card, tag } from './basics.js';
import { ask, say } from './dialog.js';
import { table } from './table.js';

const DEFAULT_USER = '*';
const NEAR_SHARE = 0.9;
const UNITS = ['', 'KiB', 'MiB', 'GiB', 'TiB'];

const KINDS = [
  { name: 'bytesIn', label: phrase('Bytes in per second'), isSize: true },
  { name: 'bytesOut', label: phrase('Bytes out per second'), isSize: true },
  { name: 'connections', label: phrase('Connections') },
  { name: 'partitions', label: phrase('Partitions') },
  { name: 'storedBytes', label: phrase('Stored bytes'), isSize: true },
];

/**
 * @param quotas what useLoaded gives for /quotas
 * @param isEditable whether the card has buttons
 */
export function quotaCard(quotas, isEditable) {
  const columns = [
    { title: t('User'), class: 'name', cell: ({ user }) => (user === DEFAULT_USER ? tag(t('Default quota')) : user) },
    ...KINDS.map((kind) => ({ title: t(kind.label), class: 'keep', num: true, cell: (quota) => use(kind, quota) })),
    ...(isEditable ? [{
      title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num',
      cell: (quota) => button(t('Set quota'), () => editQuota(quota), { isSmall: true }),
    }] : []),
  ];
  return card(t('Quotas'), null, ...table(t('Quotas'), columns, quotas, { key: ({ user }) => user }));
}

function use({ name, isSize }, quota) {
  const [limit, used] = [quota.limits[name], quota.used[name]];
  const format = isSize ? bytes : number;
  if (limit === undefined) return '–';
  if (used === undefined) return format(limit);
  return [`${format(used)} / ${format(limit)} `, bar(used / limit, used >= NEAR_SHARE * limit ? 'warn' : '')];
}

export function editQuota({ user, own }) {
  const isDefault = user === DEFAULT_USER;
  ask({
    title: isDefault ? t('Default quota') : t('Quota of {user}', { user }),
    text: isDefault
      ? t('These limits apply to each user who has none of their own, except administrators. An empty field means no limit.')
      : t('An empty field takes the default quota, and 0 means no limit.'),
    fields: KINDS.map(({ name, label, isSize }) => ({
      name, label: t(label), value: text(own[name], isSize), placeholder: isSize ? '10MiB' : '100',
    })),
    action: t('Save'),
    async submit(values) {
      await put(isDefault ? 'quotas/default' : path`users/${user}/quota`,
        Object.fromEntries(KINDS.map((kind) => [kind.name, parse(values[kind.name], kind)])));
      say(t('Saved the quota'));
    },
  });
}

/** Formats a limit exactly, so that saving it again changes nothing. */
function text(limit, isSize) {
  if (limit === undefined) return '';
  const power = isSize && limit > 0 ? UNITS.findLastIndex((unit, index) => limit % 1024 ** index === 0) : 0;
  return limit / 1024 ** power + UNITS[power];
}

/** As everywhere in TernMQ, each unit is 1,024 of the one before, however it is written. */
function parse(typed, { label, isSize }) {
  if (typed.trim() === '') return undefined;
  const [, digits, prefix] = /^(\d+)\s*(?:([kmgt])i?)?b?$/i.exec(typed.trim()) || [];
  if (!digits || (prefix && !isSize)) {
    throw new Error(t('{label}: {typed} (expected: a whole number, or for bytes a size such as 10MiB)', { label: t(label), typed }));
  }
  return Number(digits) * 1024 ** (prefix ? 1 + 'kmgt'.indexOf(prefix.toLowerCase()) : 0);
}
