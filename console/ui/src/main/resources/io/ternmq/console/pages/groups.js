// The list of consumer groups, with their lag.
import { defineComponent, h } from '../lib/vue.js';
import { get, path, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { withoutSystemGroups } from '../core/names.js';
import { change, go, route, to } from '../core/route.js';
import { hasRole, may, seesAny } from '../core/session.js';
import { duration, exactDuration, number, t, time } from '../core/text.js';
import { button, card, empty, head, link, tag } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { filterField } from '../parts/filter.js';
import { pager, table } from '../parts/table.js';

export const Groups = defineComponent(() => {
  const groups = useLoaded(() => route.query, async (signal) => {
    const { text, sort, cursor, all } = route.query;
    const page = await get('groups', { text, sort, cursor }, signal);
    return all ? page : withoutSystemGroups(page);
  }, { every: 5000 });
  const dead = useDeadLetters();
  return () => {
    const { text = '', sort = 'name', all } = route.query;
    return [
      head(t('Groups'), null, may('manage', 'group') && button(t('Create group'), create, { kind: 'primary' })),
      h('div', { class: 'filters' }, [
        filterField(t('Name contains'), 'text', { isWide: true }),
        hasRole('reader') && h('label', { class: 'check' }, [
          h('input', { type: 'checkbox', checked: Boolean(all), onChange: (event) => change({ all: event.target.checked ? 1 : '', cursor: '' }) }),
          h('span', t('Show system groups')),
        ]),
      ]),
      card(null, null, ...table(t('Groups'), columns(dead), groups, {
        key: (group) => group.name, sort, foot: pager(groups),
        none: text
          ? empty(t('No groups match “{text}”', { text }), null, button(t('Show all'), () => change({ text: '' })))
          : !hasRole('reader') ? empty(t('No groups'), t('Ask an administrator for a grant on a group.'))
            : empty(t('No groups yet'), t('Create a group here, or connect a consumer to create one automatically.'), may('manage', 'group') && button(t('Create group'), create)),
      })),
    ];
  };
});

export const useDeadLetters = () => useLoaded(() => 0, (signal) => seesAny() && get('dead-letters', {}, signal), { every: 5000 });

/** A group's own count includes the resolved dead letters. The result is undefined while it is unknown. */
export const unresolved = (dead, { name, deadLetters }) => (deadLetters === 0 ? 0 : dead.data?.items?.find(({ group }) => group === name)?.left);

export const PAUSE_END = 'paused.until-ms';

export function stateOf(group) {
  const end = Number(group.attributes[PAUSE_END]);
  if (!group.consumeEnabled) return tag(end ? t('paused until {time}', { time: time(end) }) : t('paused'), 'warn');
  if (group.members === 0 && group.lagMessages > 0) return tag(t('no consumers'), 'bad');
  if (group.members === 0) return tag(t('idle'));
  return group.lagSeconds >= 300 ? tag(t('lagging'), 'warn') : tag(t('active'), 'good');
}

function columns(dead) {
  return [
    { title: t('Group'), sort: 'name', class: 'name', cell: (group) => link(group.name, to(['groups', group.name])) },
    { title: t('Status'), cell: stateOf },
    { title: t('Members'), num: true, cell: (group) => number(group.members) },
    { title: t('Lag'), num: true, sort: 'lag', cell: (group) => number(group.lagMessages) },
    { title: t('Lag time'), num: true, cell: (group) => (group.lagMessages > 0 ? duration(group.lagSeconds) : '–') },
    { title: t('Unresolved dead letters'), num: true, cell: (group) => {
      const left = unresolved(dead, group);
      if (left === undefined) return '–';
      return group.deadLetters > 0 ? link(number(left), to(['dead-letters'], { group: group.name })) : '0';
    } },
    { title: t('Topics'), class: 'name', cell: (group) => topicsOf(group) },
  ];
}

function topicsOf(group) {
  const own = group.topics.filter(({ topic }) => !topic.startsWith('%'));
  return own.slice(0, 3).map(({ topic }, at) => [at > 0 && ', ', link(topic, to(['topics', topic]))])
    .concat(own.length > 3 ? [' ' + t('and {n} more', { n: own.length - 3 })] : []);
}

function create() {
  ask({
    title: t('Create group'),
    fields: [{ name: 'name', label: t('Name'), isRequired: true, placeholder: 'billing' }, ...policyFields({ retriesMax: 16, retryDelays: [] })],
    action: t('Create'),
    async submit(values) {
      await put(path`groups/${values.name}`, policy(values), { isNew: true });
      say(t('Created {name}', { name: values.name }));
      go(['groups', values.name]);
    },
  });
}

export function policyFields(group) {
  return [
    { name: 'retriesMax', type: 'number', min: 0, label: t('Maximum retries'), value: group.retriesMax, hint: t('A message becomes a dead letter after this many retries.') },
    { name: 'retryDelays', label: t('Retry delays'), value: '', needsUnit: true, placeholder: group.retryDelays.length ? group.retryDelays.map((iso) => iso.slice(2).toLowerCase()).join(' ') : '10s 1m 10m', hint: t('For example 10s 1m 10m. The last delay repeats. Leave empty to keep the current delays.') },
  ];
}

export function policy({ retriesMax = '', retryDelays = '' }) {
  return {
    retriesMax: retriesMax === '' ? undefined : Number(retriesMax),
    retryDelays: retryDelays.trim() ? retryDelays.trim().split(/[\s,]+/) : undefined,
  };
}

/** PT1M30S is 1 min 30 s. */
export function delayText(iso) {
  const [, hours = 0, minutes = 0, seconds = 0] = /^PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?$/.exec(iso) || [];
  return exactDuration(Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
}
