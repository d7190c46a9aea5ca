// Users, their grants, quotas and API tokens.
import { defineComponent, h, reactive } from '../lib/vue.js';
import { del, get, path, post, put, server } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { has, session } from '../core/session.js';
import { phrase, t } from '../core/text.js';
import { button, card, clock, copy, empty, head, mono, tag } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { checkedGrants, grantForm, grantSummary, rightsSummary } from '../parts/grants.js';
import { editQuota, quotaCard } from '../parts/quotas.js';
import { table } from '../parts/table.js';

const ROLES = {
  application: [phrase('application'), phrase('granted topics and groups only')],
  reader: [phrase('reader'), phrase('read-only access to everything')],
  operator: [phrase('operator'), phrase('full access except users')],
  admin: [phrase('admin'), phrase('full access')],
};

/** Grants add to a role, so alone they would understate what the user may do. */
const roleAccess = (role) => role !== 'application' && h('div', h('b', t('By its role: {access}. Grants do not limit this.', { access: t(ROLES[role][1]) })));

const REFRESH_MS = 5000;

const useQuotas = () => useLoaded(() => 0, (signal) => has('quotas') && get('quotas', {}, signal), { every: REFRESH_MS });

export const Users = defineComponent(() => {
  const users = useLoaded(() => 0, (signal) => get('users', {}, signal), { every: REFRESH_MS });
  const tokens = useLoaded(() => 0, (signal) => get('tokens', {}, signal), { every: REFRESH_MS });
  const quotas = useQuotas();

  return () => {
    const hasUsers = users.data && users.data.items.length > 0;
    return [
      head(t('Users'), null, hasUsers && [
        button(t('Create token'), () => createToken(users.data.items)),
        button(t('Create user'), () => edit(null), { kind: 'primary' }),
      ]),
      card(null, null, ...table(t('Users'), columns(), users, {
        key: (user) => user.name,
        none: empty(t('No users: every client has full access'),
          t('Creating the first administrator turns on authentication for all clients and for this console.'),
          button(t('Create administrator'), () => edit(null, true), { kind: 'primary' })),
      })),
      hasUsers && has('quotas') && quotaCard(quotas, true),
      hasUsers && card(t('API tokens'), null, ...table(t('API tokens'), tokenColumns(), tokens, {
        key: (token) => token.id,
        none: empty(t('No tokens yet'), t('Programs use a token instead of a password to call the REST API.')),
      })),
    ];
  };
});

/** The signed-in user's own rights, quota, password and tokens. */
export const Account = defineComponent(() => {
  const { name, role, grants, hasPassword } = session.value;
  const tokens = useLoaded(() => 0, (signal) => hasPassword && get('tokens', { user: name }, signal), { every: REFRESH_MS });
  const quotas = useQuotas();
  // Besides the default quota, a user who is no administrator gets only the one that applies to it, which may be its team's.
  const isOwn = ({ user }) => (role === 'admin' ? user === name : user !== '*');
  const ownQuota = () => (quotas.data ? quotas.data.items.filter(isOwn) : []);
  return () => [
    head(name, tag(t(ROLES[role][0])), hasPassword && [
      button(t('Create token'), () => createToken([{ name }])),
      button(t('Change password'), changePassword),
    ]),
    card(t('Grants'), null, h('div', { class: 'pad' }, grants.length > 0 ? [roleAccess(role), grants.map(grantSummary)] : t(ROLES[role][1]))),
    ownQuota().length > 0 && quotaCard({ data: { items: ownQuota() } }),
    hasPassword && card(t('API tokens'), null, ...table(t('API tokens'), tokenColumns(), tokens, {
      key: (token) => token.id,
      none: empty(t('No tokens yet'), t('Programs use a token instead of a password to call the REST API.')),
    })),
  ];
});

/** A mistake in a password that nobody else can reset would lock its user out. */
const repeatField = () => ({ name: 'repeated', type: 'password', label: t('Repeat the password'), isRequired: true });

function requireRepeated({ password, repeated }) {
  if (password !== repeated) throw new Error(t('The two passwords differ.'));
}

function changePassword() {
  ask({
    title: t('Change password'),
    text: t('This ends all your sessions. Sign in again with the new password.'),
    fields: [
      { name: 'currentPassword', type: 'password', label: t('Current password') },
      { name: 'password', type: 'password', label: t('New password') },
      repeatField(),
    ],
    action: t('Save'),
    async submit({ currentPassword, password, repeated }) {
      requireRepeated({ password, repeated });
      await put('login/password', { currentPassword, password });
      server.needsToken = true;
    },
  });
}

function columns() {
  return [
    { title: t('Name'), class: 'name', cell: (user) => user.name },
    { title: t('Role'), class: 'keep', cell: (user) => [tag(t(ROLES[user.role][0])), !user.enabled && [' ', tag(t('disabled'), 'warn')]] },
    { title: t('Grants'), class: 'wrap', cell: (user) => [user.grants.length > 0 && roleAccess(user.role), rightsSummary(user)] },
    { title: t('Created at'), class: 'keep', cell: (user) => clock(user.createdAt) },
    { title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num', cell: (user) => [
      button(t('Edit'), () => edit(user), { isSmall: true }), ' ',
      has('quotas') && [button(t('Set quota'), () => setQuota(user), { isSmall: true }), ' '],
      button(t('Delete'), () => remove(user), { isSmall: true }),
    ] },
  ];
}

async function setQuota({ name }) {
  const quota = await get(path`users/${name}/quota`);
  // The quota that applies may be another user's, which this button must not change.
  editQuota(quota.user === name ? quota : { user: name, own: {} });
}

function tokenColumns() {
  return [
    { title: t('User'), class: 'name', cell: (token) => token.user },
    { title: t('Description'), class: 'wrap', cell: (token) => token.label || '–' },
    { title: t('Created at'), class: 'keep', cell: (token) => clock(token.createdAt) },
    { title: t('Expires at'), class: 'keep', cell: (token) => (token.expiresAt ? clock(token.expiresAt) : t('never')) },
    { title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num', cell: (token) => button(t('Delete'), () => removeToken(token), { isSmall: true }) },
  ];
}

function edit(user, isFirst) {
  const grants = reactive((user ? user.grants : []).map((grant) => ({ ...grant })));
  ask({
    title: user ? t('Edit {name}', user) : isFirst ? t('Create administrator') : t('Create user'),
    text: isFirst ? t('You will need this name and password to sign in.') : undefined,
    fields: [
      ...(user ? [] : [{ name: 'name', label: t('Name'), isRequired: true }]),
      ...(isFirst ? [] : [{
        name: 'role', type: 'select', label: t('Role'), value: user ? user.role : 'application',
        options: Object.entries(ROLES).map(([role, [name, access]]) => [role, t('{role}: {access}', { role: t(name), access: t(access) })]),
      }]),
      { name: 'password', type: 'password', label: t('Password'), isRequired: isFirst, hint: user ? t('Leave empty to keep the current value') : t('For signing in to the console') },
      ...(isFirst ? [repeatField()] : [
        { name: 'secret', type: 'password', label: t('Secret key'), hint: user ? t('Leave empty to keep the current value') : t('For RocketMQ clients; the user name is the access key') },
      ]),
      ...(user ? [{ name: 'enabled', type: 'checkbox', label: t('Enabled'), value: user.enabled }] : []),
    ],
    more: ({ role }) => !isFirst && [grantForm(grants), grants.length > 0 && roleAccess(role)],
    action: user ? t('Save') : t('Create'),
    review: ({ password, secret }) => !user && !password && !secret && {
      id: 'no credentials',
      show: () => t('Without a password or a secret key, this user can sign in only with an API token, a client certificate or an identity provider.'),
      action: t('Create without credentials'),
    },
    async submit(values, edited) {
      if (isFirst) requireRepeated(values);
      const keepsGrants = isFirst || JSON.stringify(grants) === JSON.stringify(user?.grants);
      const name = user ? user.name : values.name.trim();
      await put(path`users/${name}`, {
        role: isFirst ? 'admin' : (user ? edited : values).role, password: values.password || undefined, secret: values.secret || undefined,
        grants: keepsGrants ? undefined : checkedGrants(grants),
        enabled: edited.enabled,
      }, { isNew: !user });
      say(user ? t('Saved {name}', { name }) : t('Created {name}', { name }));
    },
  });
}

function remove(user) {
  ask({
    title: t('Delete {name}?', user),
    text: t('Requests from this user and its tokens will be rejected immediately.'),
    isDanger: true,
    action: t('Delete user'),
    async submit() {
      await del(path`users/${user.name}`);
      say(t('Deleted {name}', user));
    },
  });
}

function createToken(users) {
  ask({
    title: t('Create token'),
    fields: [
      { name: 'user', type: 'select', label: t('User'), value: users[0].name, options: users.map(({ name }) => [name, name]) },
      { name: 'label', label: t('Description'), placeholder: 'prometheus' },
      { name: 'expiresIn', label: t('Expires in'), placeholder: '90d', needsUnit: true, hint: t('Leave empty for no expiry') },
    ],
    action: t('Create'),
    async submit({ user, label, expiresIn }) {
      const created = await post('tokens', { user, label, expiresIn: expiresIn || undefined });
      show(created.token);
    },
  });
}

function show(token) {
  ask({
    title: t('Token created'),
    text: t('Copy the token now; it is shown only once. Send it in the header Authorization: Bearer …'),
    more: () => h('p', { class: 'wrap' }, [mono(token), ' ', button(t('Copy'), () => copy(token), { isSmall: true })]),
    action: t('Done'),
    async submit() {},
  });
}

function removeToken(token) {
  ask({
    title: t('Delete the token of {user}?', token),
    text: t('Requests with this token will be rejected immediately.'),
    isDanger: true,
    action: t('Delete token'),
    async submit() {
      await del(path`tokens/${token.id}`);
    },
  });
}
