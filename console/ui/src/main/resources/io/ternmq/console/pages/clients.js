// Connected clients.
import { defineComponent } from '../lib/vue.js';
import { get } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { route, to } from '../core/route.js';
import { t } from '../core/text.js';
import { card, clock, head, link, mono, noneVisible, tag } from '../parts/basics.js';
import { pager, table } from '../parts/table.js';
import { clientId, clientName } from './group.js';

export const Clients = defineComponent(() => {
  const list = useLoaded(() => route.query.cursor, (signal) => get('connections', { cursor: route.query.cursor }, signal), { every: 5000 });
  return () => [
    head(t('Clients')),
    card(null, null, ...table(t('Clients'), [
      { title: t('Group'), class: 'name', cell: (client) => (client.role === 'consumer' ? link(client.group, to(['groups', client.group])) : client.group) },
      { title: t('Role'), cell: (client) => tag(client.role === 'consumer' ? t('consumer') : t('producer')) },
      { title: t('Address'), class: 'address', cell: (client) => mono(client.address) },
      { title: t('Client'), class: 'keep', cell: clientName },
      { title: t('Connected at'), class: 'keep', cell: (client) => clock(client.since) },
      { title: t('Client ID'), class: 'wrap', cell: (client) => mono(clientId(client)) },
    ], list, {
      key: (client) => [client.group, client.role, client.clientId, client.address].join(' '), foot: pager(list),
      none: noneVisible(t('No clients connected'), t('Connected producers and consumers appear here.')),
    })),
  ];
});
