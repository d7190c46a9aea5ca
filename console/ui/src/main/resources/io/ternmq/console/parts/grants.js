// A user's grants: as a form with one row per grant, and as a summary.
import { h } from '../lib/vue.js';
import { phrase, t } from '../core/text.js';
import { button, mono, tag } from './basics.js';

const KINDS = { topic: phrase('Topic'), group: phrase('Group'), mqtt: phrase('MQTT filter'), transaction: phrase('Transactional id') };
const RIGHTS = { send: phrase('Send'), receive: phrase('Receive'), manage: phrase('Manage'), create: phrase('Create'), view: phrase('View') };

const EXAMPLES = { topic: 'orders*', group: 'billing', mqtt: 'devices/${user}/#', transaction: 'shop-*' };
const APPLICABLE = { topic: Object.keys(RIGHTS), group: ['receive', 'manage', 'view'], mqtt: ['send', 'receive'], transaction: ['send', 'view'] };
const rightsOf = (kind) => APPLICABLE[kind];

export function grantSummary({ kind, pattern, rights }) {
  const labels = rightsOf(kind).filter((right) => rights.includes(right)).map((right) => t(RIGHTS[right]));
  return h('div', [t(KINDS[kind]), ' ', mono(pattern), labels.map((label) => [' ', tag(label)])]);
}

/** A user's grants, and what Kafka's ACLs add to them or deny. */
export function rightsSummary({ grants, aclRights = [] }) {
  const lines = [...grants.map(grantSummary), ...aclRights.map((right) => h('div', mono(right)))];
  return lines.length > 0 ? lines : '–';
}

/** @param grants a reactive list, edited in place */
export function grantForm(grants) {
  return h('fieldset', { class: 'grants' }, [
    h('legend', t('Grants')),
    grants.map((grant, at) => grantRow(grant, at, () => grants.splice(at, 1))),
    button(t('Add grant'), () => grants.push({ kind: 'topic', pattern: '', rights: ['receive'] }), { isSmall: true }),
    h('small', t('A name ending in * matches a prefix. A consumer needs Receive on both its topic and its group.')),
    grants.some((grant) => grant.kind === 'mqtt')
      && h('small', t('An MQTT filter applies to MQTT clients only. A level may be {user} or {client}.', { user: '${user}', client: '${clientid}' })),
  ]);
}

function grantRow(grant, at, remove) {
  function setKind(kind) {
    Object.assign(grant, { kind, rights: grant.rights.filter((right) => rightsOf(kind).includes(right)) });
  }
  function toggle(right, isOn) {
    grant.rights = rightsOf(grant.kind).filter((one) => (one === right ? isOn : grant.rights.includes(one)));
  }
  return h('div', { class: 'grant', role: 'group', 'aria-label': t('Grant {n}', { n: at + 1 }) }, [
    h('label', [t('Resource type'), h('select', { value: grant.kind, onChange: (event) => setKind(event.target.value) },
      Object.entries(KINDS).map(([kind, label]) => h('option', { value: kind }, t(label))))]),
    h('label', [t('Resource name'), h('input', {
      value: grant.pattern, required: true, placeholder: EXAMPLES[grant.kind], autocomplete: 'off', spellcheck: 'false',
      onVnodeMounted: ({ el }) => grant.pattern === '' && el.focus(), // a row that was just added
      onInput: (event) => (grant.pattern = event.target.value.trim()),
    })]),
    h('div', { class: 'rights' }, [
      rightsOf(grant.kind).map((right) => h('label', { class: 'check', key: right }, [
        h('input', { type: 'checkbox', checked: grant.rights.includes(right), onChange: (event) => toggle(right, event.target.checked) }),
        h('span', t(RIGHTS[right])),
      ])),
      button(t('Remove'), remove, { isSmall: true, kind: 'quiet' }),
    ]),
  ]);
}

/** Returns the grants for the API; throws if one has no rights. */
export function checkedGrants(grants) {
  const empty = grants.find((grant) => grant.rights.length === 0);
  if (empty) throw new Error(t('Select at least one permission for {pattern}.', empty));
  return grants;
}
