// Who may do what: users, what they are granted, and the tokens of their programs.
import { defineComponent, h } from '../lib/vue.js';
import { del, get, path, post, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { t } from '../core/text.js';
import { button, card, clock, copy, empty, head, mono, tag } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { table } from '../parts/table.js';

const ROLES = {
  application: 'what is granted only',
  reader: 'looks at everything',
  operator: 'changes everything but users',
  admin: 'does everything',
};

export const Users = defineComponent(() => {
  const users = useLoaded(() => 0, (signal) => get('users', {}, signal));
  const tokens = useLoaded(() => 0, (signal) => get('tokens', {}, signal));

  function reload() {
    users.reload({ isQuiet: true });
    tokens.reload({ isQuiet: true });
  }

  return () => {
    const hasUsers = users.data && users.data.items.length > 0;
    return [
      head(t('Users'), null, hasUsers && [
        button(t('New token'), () => makeToken(users.data.items, reload)),
        button(t('New user'), () => edit(null, reload), { kind: 'primary' }),
      ]),
      card(null, null, ...table(t('Users'), columns(reload), users, {
        key: (user) => user.name,
        none: empty(t('Everybody who reaches this server may do everything'),
          t('With the first user, an administrator, everybody has to say who he is: RocketMQ’s clients, programs and this page.'),
          button(t('Make an administrator'), () => edit(null, reload, true), { kind: 'primary' })),
      })),
      hasUsers && card(t('Tokens of programs'), null, ...table(t('Tokens of programs'), tokenColumns(reload), tokens, {
        key: (token) => token.id,
        none: empty(t('No tokens yet'), t('A program that uses the REST API sends one instead of a password.')),
      })),
    ];
  };
});

function columns(done) {
  return [
    { title: t('Name'), class: 'name', cell: (user) => user.name },
    { title: t('Role'), class: 'keep', cell: (user) => [tag(t(user.role)), !user.enabled && [' ', tag(t('switched off'), 'warn')]] },
    { title: t('Granted'), class: 'wrap', cell: (user) => (user.grants.length ? user.grants.map((grant) => h('div', mono(written(grant)))) : '–') },
    { title: t('Since'), optional: true, class: 'keep', cell: (user) => clock(user.createdAt) },
    { title: h('span', { class: 'unseen' }, t('What can be done')), class: 'keep num', cell: (user) => [
      button(t('Change'), () => edit(user, done), { isSmall: true }), ' ', button(t('Delete'), () => remove(user, done), { isSmall: true }),
    ] },
  ];
}

function tokenColumns(done) {
  return [
    { title: t('User'), class: 'name', cell: (token) => token.user },
    { title: t('What it is for'), class: 'wrap', cell: (token) => token.label || '–' },
    { title: t('Since'), optional: true, class: 'keep', cell: (token) => clock(token.createdAt) },
    { title: t('Ends'), class: 'keep', cell: (token) => (token.expiresAt ? clock(token.expiresAt) : t('never')) },
    { title: h('span', { class: 'unseen' }, t('What can be done')), class: 'keep num', cell: (token) => button(t('Delete'), () => removeToken(token, done), { isSmall: true }) },
  ];
}

/** As the command line writes them: topic:orders*=send,receive. */
const written = ({ kind, pattern, rights }) => `${kind}:${pattern}=${[...rights].sort().join(',')}`;

function grantOf(line) {
  const [, kind, pattern, rights] = /^(\w+):([^=]+)=(.+)$/.exec(line) || [];
  if (!kind) throw new Error(t('{line}: expected such as topic:orders*=send,receive', { line }));
  return { kind, pattern: pattern.trim(), rights: rights.split(',').map((right) => right.trim()) };
}

function edit(user, done, isFirst) {
  ask({
    title: user ? t('Change {name}', user) : isFirst ? t('Make an administrator') : t('New user'),
    text: isFirst ? t('You sign in with this name and password from then on.') : undefined,
    fields: [
      ...(user ? [] : [{ name: 'name', label: t('Name'), isRequired: true }]),
      ...(isFirst ? [] : [{
        name: 'role', type: 'select', label: t('Role'), value: user ? user.role : 'application',
        options: Object.entries(ROLES).map(([role, text]) => [role, t(role) + ': ' + t(text)]),
      }]),
      { name: 'password', type: 'password', label: t('Password'), isRequired: isFirst, hint: user ? t('Empty: as it is') : t('For people, who sign in here') },
      ...(isFirst ? [] : [
        { name: 'secret', type: 'password', label: t('Secret'), hint: user ? t('Empty: as it is') : t('For RocketMQ’s clients, with the name as access key') },
        {
          name: 'grants', type: 'textarea', rows: 4, label: t('Granted'), value: user ? user.grants.map(written).join('\n') : '',
          placeholder: 'topic:orders*=send,receive\ngroup:billing=receive', hint: t('One a line: send, receive or manage'),
        },
      ]),
      ...(user ? [{ name: 'enabled', type: 'checkbox', label: t('Switched on'), value: user.enabled }] : []),
    ],
    action: t('Save'),
    async submit(values) {
      const name = user ? user.name : values.name.trim();
      await put(path`users/${name}`, {
        role: isFirst ? 'admin' : values.role, password: values.password || undefined, secret: values.secret || undefined,
        grants: isFirst ? undefined : values.grants.split('\n').map((line) => line.trim()).filter(Boolean).map(grantOf),
        enabled: user ? values.enabled : undefined,
      });
      say(user ? t('{name} is changed', { name }) : t('{name} is there', { name }));
      done();
    },
  });
}

function remove(user, done) {
  ask({
    title: t('Delete {name}?', user),
    text: t('What uses this name or its tokens is refused at once.'),
    isDanger: true,
    action: t('Delete the user'),
    async submit() {
      await del(path`users/${user.name}`);
      say(t('{name} is deleted', user));
      done();
    },
  });
}

function makeToken(users, done) {
  ask({
    title: t('New token'),
    fields: [
      { name: 'user', type: 'select', label: t('It stands for'), value: users[0].name, options: users.map(({ name }) => [name, name]) },
      { name: 'label', label: t('What it is for'), placeholder: 'prometheus' },
      { name: 'expiresIn', label: t('Ends after'), placeholder: '90d', hint: t('Empty: never') },
    ],
    action: t('Make the token'),
    async submit({ user, label, expiresIn }) {
      const made = await post('tokens', { user, label, expiresIn: expiresIn || undefined });
      done();
      show(made.token);
    },
  });
}

function show(token) {
  ask({
    title: t('The new token'),
    text: t('It is shown this once. Programs send it as Authorization: Bearer …'),
    more: () => h('p', [mono(token), ' ', button(t('Copy'), () => copy(token), { isSmall: true })]),
    action: t('Done'),
    async submit() {},
  });
}

function removeToken(token, done) {
  ask({
    title: t('Delete the token of {user}?', token),
    text: t('What sends it is refused at once.'),
    isDanger: true,
    action: t('Delete the token'),
    async submit() {
      await del(path`tokens/${token.id}`);
      done();
    },
  });
}
