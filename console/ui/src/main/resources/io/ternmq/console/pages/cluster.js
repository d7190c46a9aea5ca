// The cluster's nodes and shards: versions, leaders, replication lag and disks.
import { defineComponent, h } from '../lib/vue.js';
import { get } from '../core/api.js';
import { problems, useLoaded } from '../core/load.js';
import { bytes, number, percent, t } from '../core/text.js';
import { bar, card, empty, head, mono, tag } from '../parts/basics.js';
import { Problems, withoutNotices } from '../parts/problems.js';
import { table } from '../parts/table.js';

const OF_CLUSTER = ['no-leader', 'node-down', 'node-behind', 'clock-skew', 'mixed-versions', 'zone-risk'];

const isReachable = (node) => node.role !== 'silent';

export const Cluster = defineComponent(() => {
  const nodes = useLoaded(() => 0, (signal) => get('cluster/nodes', {}, signal), { every: 5000 });
  return () => {
    const items = nodes.data?.items ?? [];
    const shards = shardsOf(items);
    return [
      head(t('Cluster'), items.length > 0 && h('span', { class: 'muted' },
        t('{up} of {n} node{n:s} reachable', { up: items.filter(isReachable).length, n: items.length }))),
      h(Problems, { problems: problems.value.filter(({ kind, node }) => node || OF_CLUSTER.includes(kind)), pages: [] }),
      card(t('Nodes'), null, ...table(t('Nodes'), columns(items, shards.length), nodes, {
        key: (node) => node.address,
        none: empty(t('This server is not part of a cluster'), t('A cluster keeps a copy of every message on several nodes.')),
      })),
      shards.length > 0 && h('div', { style: { marginTop: '16px' } }, card(t('Replicas by shard'), null, ...table(t('Replicas by shard'), [
        { title: t('Shard'), class: 'name', cell: (shard) => shard.name },
        { title: t('Leader'), class: 'keep', cell: (shard) => (shard.leader ? mono(shard.leader.address) : tag(t('no leader'), 'bad')) },
        { title: t('Followers'), class: 'wrap', cell: (shard) => shard.followers.map((node) =>
          h('div', [mono(node.address), !isReachable(node) && [' ', role(node)]])) },
      ], { data: { items: shards } }, { key: (shard) => shard.name }))),
    ];
  };
});

function shardsOf(nodes) {
  return [...new Set(nodes.flatMap((node) => node.has ?? []))].sort((a, b) => a.localeCompare(b, 'en', { numeric: true })).map((name) => {
    const leader = nodes.find((node) => node.leads?.includes(name));
    return { name, leader, followers: nodes.filter((node) => node !== leader && node.has?.includes(name)) };
  });
}

function role(node, shards = 1) {
  const led = node.leads?.length ?? (node.role === 'leader' ? 1 : 0);
  if (!isReachable(node)) return tag(t('unreachable'), 'bad');
  if (led > 0) return tag(shards > 1 ? t('leads {n} shard{n:s}', { n: led }) : t('leader'), 'good');
  return node.role === 'copies' ? tag(t('catching up'), 'warn') : tag(t('follower'));
}

/** The bar takes its colour from the server's list of problems. */
function disk({ address, diskBytes, diskFreeBytes }) {
  if (diskFreeBytes === undefined) return '–';
  if (!diskBytes) return t('{free} free', { free: bytes(diskFreeBytes) });
  const used = 1 - diskFreeBytes / diskBytes;
  const problem = withoutNotices(problems.value).find(({ kind, node }) => node === address && kind.startsWith('disk-'));
  return [
    bar(used, problem && (problem.severity === 'critical' ? 'bad' : 'warn')), percent(used), ' ',
    h('span', { class: 'muted' }, t('{free} free', { free: bytes(diskFreeBytes) })),
  ];
}

function columns(nodes, shards) {
  const ifReachable = (cell) => (node) => (isReachable(node) ? cell(node) : '–');
  return [
    { title: t('Node'), class: 'keep', cell: (node) => mono(node.address) },
    ...(nodes.some((node) => node.zone) ? [{ title: t('Zone'), class: 'name', cell: (node) => node.zone ?? '–' }] : []),
    { title: t('Status'), class: 'keep', cell: (node) => h('span', { title: node.problem }, role(node, shards)) },
    { title: t('Version'), class: 'keep', cell: ifReachable((node) => node.version ?? (node.role === 'copies' ? '–' : t('0.3 or older'))) },
    { title: t('Lag (Raft entries)'), num: true, cell: ifReachable((node) => number(node.behind)) },
    { title: t('Log size'), num: true, cell: ifReachable((node) => bytes(node.logBytes)) },
    { title: t('Disk'), class: 'keep', cell: disk },
  ];
}
