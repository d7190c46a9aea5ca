// All consumer groups, with how far behind they are.
import { defineComponent, h } from '../lib/vue.js';
import { get, path, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { change, go, route, to } from '../core/route.js';
import { duration, number, t } from '../core/text.js';
import { button, card, empty, head, link, tag } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { filterField } from '../parts/filter.js';
import { pager, table } from '../parts/table.js';

export const Groups = defineComponent(() => {
  const groups = useLoaded(() => route.query, (signal) => {
    const { text, sort, cursor } = route.query;
    return get('groups', { text, sort, cursor }, signal);
  }, { every: 5000 });
  return () => {
    const { text = '', sort = 'name' } = route.query;
    return [
      head(t('Groups'), null, button(t('New group'), create, { kind: 'primary' })),
      h('div', { class: 'filters' }, filterField(t('Name contains'), 'text', { isWide: true })),
      card(null, null, ...table(t('Groups'), columns(), groups, {
        key: (group) => group.name, sort, foot: pager(groups),
        none: text
          ? empty(t('No group has “{text}” in its name', { text }), null, button(t('Show all'), () => change({ text: '' })))
          : empty(t('No groups yet'), t('A group is made when its first consumer connects, or here.'), button(t('New group'), create)),
      })),
    ];
  };
});

export function stateOf(group) {
  if (!group.consumeEnabled) return tag(t('switched off'), 'warn');
  if (group.members === 0 && group.lagMessages > 0) return tag(t('nobody consumes'), 'bad');
  if (group.members === 0) return tag(t('nobody connected'));
  return group.lagSeconds >= 300 ? tag(t('behind'), 'warn') : tag(t('consumes'), 'good');
}

function columns() {
  return [
    { title: t('Group'), sort: 'name', class: 'name', cell: (group) => link(group.name, to(['groups', group.name])) },
    { title: t('State'), cell: stateOf },
    { title: t('Members'), num: true, optional: true, cell: (group) => number(group.members) },
    { title: t('Waiting'), num: true, sort: 'lag', cell: (group) => number(group.lagMessages) },
    { title: t('Oldest'), num: true, cell: (group) => (group.lagMessages > 0 ? duration(group.lagSeconds) : '–') },
    { title: t('Dead letters'), num: true, optional: true, cell: (group) => (group.deadLetters > 0 ? link(number(group.deadLetters), to(['dead-letters'], { group: group.name })) : '0') },
    { title: t('Topics'), optional: true, class: 'name', cell: (group) => topicsOf(group) },
  ];
}

function topicsOf(group) {
  const own = group.topics.filter(({ topic }) => !topic.startsWith('%'));
  return own.slice(0, 3).map(({ topic }, at) => [at > 0 && ', ', link(topic, to(['topics', topic]))])
    .concat(own.length > 3 ? [' ' + t('and {n} more', { n: own.length - 3 })] : []);
}

function create() {
  ask({
    title: t('New group'),
    fields: [{ name: 'name', label: t('Name'), isRequired: true, placeholder: 'billing' }, ...policyFields({ retriesMax: 16, retryDelays: [] })],
    action: t('Make the group'),
    async submit(values) {
      await put(path`groups/${values.name}`, policy(values));
      say(t('{name} is there', { name: values.name }));
      go(['groups', values.name]);
    },
  });
}

export function policyFields(group) {
  return [
    { name: 'retriesMax', type: 'number', min: 0, label: t('Retries'), value: group.retriesMax, hint: t('So often a failed message is given again before it becomes a dead letter.') },
    { name: 'retryDelays', label: t('Wait before each retry'), value: '', placeholder: group.retryDelays.length ? group.retryDelays.map(delayText).join(' ') : '10s 1m 10m', hint: t('Such as 10s 1m 10m; the last one is that of all later retries. Empty: as it is.') },
  ];
}

export function policy(values) {
  return {
    retriesMax: values.retriesMax === '' ? undefined : Number(values.retriesMax),
    retryDelays: values.retryDelays.trim() ? values.retryDelays.trim().split(/[\s,]+/) : undefined,
  };
}

/** PT1M30S is 90 s. */
export function delayText(iso) {
  const [, hours = 0, minutes = 0, seconds = 0] = /^PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?$/.exec(iso) || [];
  return duration(Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
}
