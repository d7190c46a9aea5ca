// What uses the disk or the database: by kind, and by topic.
import { defineComponent, h } from '../lib/vue.js';
import { get } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { to } from '../core/route.js';
import { bytes, percent, phrase, t } from '../core/text.js';
import { card, link } from './basics.js';
import { table } from './table.js';

const KINDS = {
  messageBytes: phrase('Messages'),
  failedBytes: phrase('Retries and dead letters'),
  timerBytes: phrase('Timers'),
  internalBytes: phrase('Internal topics'),
  indexBytes: phrase('Indexes and checkpoints'),
  overheadBytes: phrase('Overhead'),
  reclaimableBytes: phrase('Deleted messages (can be freed)'),
  graceBytes: phrase('Kept for backups (can be freed)'),
};

export const Storage = defineComponent(() => {
  const use = useLoaded(() => 0, (signal) => get('storage', {}, signal), { every: 30000 });

  return () => {
    const data = use.data && { ...use.data, overheadBytes: use.data.otherBytes - use.data.reclaimableBytes };
    const kinds = Object.entries(KINDS).map(([field, name]) => ({ name, bytes: data ? data[field] : 0 }));
    const total = kinds.reduce((sum, kind) => sum + kind.bytes, 0);
    const listOf = (items) => ({ ...use, data: data && { items } });
    const sizes = [
      { title: t('Size'), num: true, cell: (row) => bytes(row.bytes) },
      { title: t('Share'), num: true, cell: (row) => percent(row.bytes / (total || 1)) },
    ];
    return h('div', { class: 'grid two' }, [
      card(t('Storage'), data && bytes(total), ...table(t('Storage'),
        [{ title: t('Content'), class: 'name', cell: (row) => t(row.name) }, ...sizes], listOf(kinds), { key: (row) => row.name })),
      card(t('Largest topics'), null, ...table(t('Largest topics'),
        [{ title: t('Topic'), class: 'name', cell: (row) => link(row.topic, to(['topics', row.topic])) }, ...sizes],
        listOf(data && data.topics.slice(0, kinds.length)), { key: (row) => row.topic })),
    ]);
  };
});
