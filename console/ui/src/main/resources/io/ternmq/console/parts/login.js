// The sign-in form, for a user's password, the identity provider or the server token.
import { defineComponent, h, reactive, ref } from '../lib/vue.js';
import { get, post, refresh, server } from '../core/api.js';
import { session } from '../core/session.js';
import { t } from '../core/text.js';
import { button, problemBox } from './basics.js';

/** The key under which this tab keeps a sign-in while it visits the provider. */
const SIGN_IN = 'tern-sign-in';
const ownAddress = () => location.origin + location.pathname;

async function visitProvider() {
  const { url, state, verifier } = await post('login/provider', { redirectUri: ownAddress() });
  sessionStorage.setItem(SIGN_IN, JSON.stringify({ state, verifier, hash: location.hash }));
  location.assign(url);
}

/** Finishes the sign-in that this tab began, if the provider has just sent it back. The state proves that it did. */
async function returnFromProvider() {
  const query = new URLSearchParams(location.search);
  const begun = JSON.parse(sessionStorage.getItem(SIGN_IN));
  if (!begun || query.get('state') !== begun.state) return;
  sessionStorage.removeItem(SIGN_IN);
  history.replaceState(null, '', ownAddress() + begun.hash);
  if (query.has('error')) {
    throw { title: t('The identity provider rejected the sign-in.'), message: query.get('error_description') || query.get('error') };
  }
  await post('login/provider/code', { code: query.get('code'), verifier: begun.verifier, redirectUri: ownAddress() });
  location.reload();
}

export const Login = defineComponent(() => {
  const values = reactive({ user: '', password: '', token: '', name: '' });
  const known = ref(null);
  const byToken = ref(false);
  const problem = ref(null);

  get('login').then((login) => {
    known.value = login;
    byToken.value = !login.hasUsers;
  }, (failure) => (problem.value = failure));

  returnFromProvider().catch((failure) => (problem.value = failure));

  async function submit(event) {
    event.preventDefault();
    const { user, password, token, name } = values;
    try {
      session.value = await post('login', byToken.value ? { token: token.trim(), name: name.trim() } : { user: user.trim(), password });
      server.needsToken = false;
      refresh();
    } catch (failure) {
      problem.value = failure;
    }
  }

  const field = (name, label, hint, attributes) => h('label', { class: 'field', key: name }, [
    h('span', label),
    h('input', { name, value: values[name], onInput: (event) => (values[name] = event.target.value), ...attributes }),
    hint && h('small', hint),
  ]);

  function fields() {
    if (!known.value) return null;
    return byToken.value ? [
      field('token', t('Token'), t('The token is in the file http-token in the server’s data directory.'),
        { type: 'password', autocomplete: 'current-password', required: true }),
      field('name', t('Your name'), t('Optional. Recorded in the audit log.'), { autocomplete: 'name' }),
    ] : [
      field('user', t('User'), null, { autocomplete: 'username', required: true }),
      field('password', t('Password'), null, { type: 'password', autocomplete: 'current-password', required: true }),
    ];
  }

  function other() {
    const hasBoth = known.value && known.value.hasUsers && known.value.needsToken;
    return hasBoth && button(byToken.value ? t('Sign in with a password') : t('Sign in with the server token'), () => {
      byToken.value = !byToken.value;
      problem.value = null;
    });
  }

  return () => h('main', { class: 'login' }, h('form', { class: 'card', onSubmit: submit }, [
    h('h1', t('Sign in to TernMQ')),
    known.value?.provider && known.value.hasUsers
      && button(t('Sign in with single sign-on'), () => visitProvider().catch((failure) => (problem.value = failure)), { kind: 'primary' }),
    fields(),
    problemBox(problem.value),
    h('button', { type: 'submit', class: 'primary' }, t('Sign in')),
    other(),
  ]));
});
