// What is wrong, by which rules that is found, and who is told.
import { defineComponent, h } from '../lib/vue.js';
import { del, get, path, post, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { route, to } from '../core/route.js';
import { number, t } from '../core/text.js';
import { button, card, clock, empty, head, mono, tag } from '../parts/basics.js';
import { ask, say } from '../parts/dialog.js';
import { table } from '../parts/table.js';

const TABS = { now: 'Now', rules: 'Rules', channels: 'Who is told', silences: 'Silences' };

/** What a rule can look at: its name, and in which unit its limit is. */
const WATCHES = {
  'lag-messages': ['Messages that wait for a group', 'messages'],
  'lag-seconds': ['How long messages wait for a group', 'seconds'],
  'no-consumer': ['Messages wait, and nobody consumes', 'messages'],
  'dead-letters': ['New dead letters in 15 minutes', 'messages'],
  disk: ['How full the disk is', '%'],
  damage: ['Damage in the log', 'places'],
  'rate-drop': ['Fewer messages come than in the hour before', '%'],
  'failed-schedule': ['A schedule cannot send', ''],
};
const KINDS = [['dingtalk', 'DingTalk'], ['feishu', 'Feishu'], ['wecom', 'WeCom'], ['slack', 'Slack'], ['email', 'E-mail'], ['webhook', 'Webhook']];
const SECURITIES = [['starttls', 'STARTTLS'], ['tls', 'TLS'], ['none', 'none']];

const listOf = (text) => text.split(/[\s,;，；]+/).filter(Boolean);
const kindName = (kind) => t((KINDS.find(([value]) => value === kind) || [kind, kind])[1]);

export const Alerts = defineComponent(() => {
  const tab = () => (route.query.tab in TABS ? route.query.tab : 'now');
  const alerts = useLoaded(() => 0, (signal) => get('alerts', {}, signal), { every: 5000 });
  const list = useLoaded(tab, (signal) => (tab() === 'now' ? { items: [] } : get('alerts/' + tab(), {}, signal)), { every: 10000 });

  const SHOW = { now, rules, channels, silences };

  function now() {
    return card(null, null, ...table(t('Alerts'), [
      { title: t('Since'), class: 'keep', cell: (alert) => clock(alert.since) },
      { title: t('What is wrong'), class: 'wrap', cell: (alert) => [alert.text, ' ', alert.silenced && tag(t('silenced'))] },
      { title: t('Rule'), optional: true, class: 'keep', cell: (alert) => alert.rule },
      { title: h('span', { class: 'unseen' }, t('What can be done')), class: 'keep num', cell: (alert) => !alert.silenced
        && button(t('Silence'), () => silence(alert, alerts.reload), { isSmall: true }) },
    ], alerts, {
      key: (alert) => alert.rule + ' ' + alert.subject,
      none: empty(t('All is well'), t('When a rule finds something wrong, it is listed here, and the channels are told.')),
    }));
  }

  function rules() {
    return card(t('Rules'), button(t('New rule'), () => editRule(null, list.reload), { isSmall: true }), ...table(t('Rules'), [
      { title: t('Name'), class: 'name', cell: (rule) => rule.name },
      { title: t('Looks at'), cell: (rule) => t((WATCHES[rule.watch] || [rule.watch])[0]) },
      { title: t('Above'), num: true, optional: true, cell: (rule) => number(rule.above) + ' ' + t((WATCHES[rule.watch] || ['', ''])[1]) },
      { title: t('For'), optional: true, class: 'keep', cell: (rule) => rule.lasting },
      { title: t('Only'), optional: true, class: 'name', cell: (rule) => rule.of.join(', ') || t('all') },
      { title: t('State'), optional: true, cell: (rule) => (rule.enabled ? null : tag(t('switched off'), 'warn')) },
      actions((rule) => editRule(rule, list.reload), (rule) => removeRule(rule, list.reload)),
    ], list, { key: (rule) => rule.name }));
  }

  function channels() {
    return card(t('Who is told'), button(t('New channel'), () => editChannel(null, list.reload), { isSmall: true }), ...table(t('Who is told'), [
      { title: t('Name'), class: 'name', cell: (channel) => channel.name },
      { title: t('Service'), cell: (channel) => kindName(channel.kind) },
      { title: t('Address'), optional: true, class: 'name', cell: (channel) => mono(channel.url || (channel.to || []).join(', ')) },
      { title: t('Told last'), optional: true, class: 'keep', cell: (channel) => clock(channel.toldAt) },
      { title: t('State'), class: 'wrap', cell: (channel) => (channel.problem ? [tag(t('failed'), 'bad'), ' ', channel.problem] : !channel.enabled && tag(t('switched off'), 'warn')) },
      { title: h('span', { class: 'unseen' }, t('Test')), class: 'keep', cell: (channel) => button(t('Test'), () => test(channel, list.reload), { isSmall: true }) },
      actions((channel) => editChannel(channel, list.reload), (channel) => removeChannel(channel, list.reload)),
    ], list, {
      key: (channel) => channel.name,
      none: empty(t('Nobody is told yet'), t('Add a group in DingTalk, Feishu, WeCom or Slack, an e-mail address or a webhook.'), button(t('New channel'), () => editChannel(null, list.reload), { kind: 'primary' })),
    }));
  }

  function silences() {
    return card(t('Silences'), button(t('New silence'), () => silence(null, list.reload), { isSmall: true }), ...table(t('Silences'), [
      { title: t('Until'), class: 'keep', cell: (one) => clock(one.until) },
      { title: t('Rule'), class: 'name', cell: (one) => (one.rule === '*' ? t('all') : one.rule) },
      { title: t('About'), class: 'name', cell: (one) => (one.subject === '*' ? t('all') : one.subject) },
      { title: t('Reason'), optional: true, class: 'name', cell: (one) => one.reason },
      { title: h('span', { class: 'unseen' }, t('What can be done')), class: 'keep num', cell: (one) => button(t('End it'), async () => {
        await del(path`alerts/silences/${one.id}`);
        list.reload();
      }, { isSmall: true }) },
    ], list, { key: (one) => one.id, none: empty(t('Nothing is silenced'), t('During planned work, have nobody told for a while.')) }));
  }

  return () => [
    head(t('Alerts')),
    h('nav', { class: 'tabs', 'aria-label': t('Parts of the alerts') }, Object.entries(TABS).map(([value, label]) =>
      h('a', { href: to(['alerts'], { tab: value === 'now' ? '' : value }), 'aria-current': value === tab() ? 'page' : undefined }, t(label)))),
    h('div', { key: tab() }, SHOW[tab()]()),
  ];
});

function actions(edit, remove) {
  return { title: h('span', { class: 'unseen' }, t('What can be done')), class: 'keep num', cell: (one) => [
    button(t('Change'), () => edit(one), { isSmall: true }), ' ', button(t('Delete'), () => remove(one), { isSmall: true }),
  ] };
}

function editRule(rule, done) {
  ask({
    title: rule ? t('Change {name}', rule) : t('New rule'),
    isWide: true,
    fields: [
      ...(rule ? [] : [{ name: 'name', label: t('Name'), isRequired: true, placeholder: 'billing-behind' }]),
      { name: 'watch', type: 'select', label: t('Looks at'), value: rule ? rule.watch : 'lag-messages', options: Object.entries(WATCHES).map(([value, [text]]) => [value, t(text)]) },
      { name: 'above', type: 'number', min: 0, label: t('Wrong above'), value: rule ? rule.above : '', hint: t('Empty: the usual limit') },
      { name: 'lasting', label: t('Once it has lasted for'), value: rule ? rule.lasting : '5m', placeholder: '5m' },
      { name: 'repeat', label: t('Told again after'), value: rule ? rule.repeat : '4h', placeholder: '4h' },
      { name: 'of', label: t('Only these groups, topics or schedules'), value: rule ? rule.of.join(' ') : '', placeholder: 'billing*' },
      { name: 'except', label: t('Not these'), value: rule ? rule.except.join(' ') : '' },
      { name: 'channels', label: t('Channels that are told'), value: rule ? rule.channels.join(' ') : '', hint: t('Empty: all') },
      { name: 'enabled', type: 'checkbox', label: t('Switched on'), value: rule ? rule.enabled : true },
    ],
    action: t('Save'),
    async submit(values) {
      const name = rule ? rule.name : values.name;
      await put(path`alerts/rules/${name}`, {
        watch: values.watch, above: values.above === '' ? undefined : Number(values.above), lasting: values.lasting || undefined, repeat: values.repeat || undefined,
        of: listOf(values.of), except: listOf(values.except), channels: listOf(values.channels), enabled: values.enabled,
      });
      say(t('{name} is changed', { name }));
      done();
    },
  });
}

function removeRule(rule, done) {
  ask({
    title: t('Delete {name}?', rule),
    text: t('One of the usual rules becomes as it was at first.'),
    isDanger: true,
    action: t('Delete the rule'),
    async submit() {
      await del(path`alerts/rules/${rule.name}`);
      done();
    },
  });
}

function editChannel(channel, done) {
  const isMail = (values) => values.kind === 'email';
  const isWeb = (values) => !isMail(values);
  const known = channel || {};
  ask({
    title: channel ? t('Change {name}', channel) : t('New channel'),
    isWide: true,
    fields: [
      ...(channel ? [] : [{ name: 'name', label: t('Name'), isRequired: true, placeholder: 'on-call' }]),
      { name: 'kind', type: 'select', label: t('Service'), value: known.kind || 'dingtalk', options: KINDS.map(([value, text]) => [value, t(text)]) },
      { name: 'url', label: t('Address that the service gave you'), value: known.url, isShown: isWeb },
      { name: 'host', label: t('Mail server'), value: known.host, placeholder: 'smtp.example.org', isShown: isMail },
      { name: 'port', type: 'number', label: t('Port'), value: known.port || 587, isShown: isMail },
      { name: 'security', type: 'select', label: t('Encryption'), value: known.security || 'starttls', options: SECURITIES.map(([value, text]) => [value, t(text)]), isShown: isMail },
      { name: 'user', label: t('User'), value: known.user, isShown: isMail },
      { name: 'secret', type: 'password', label: t('Secret or password'), value: '', hint: known.hasSecret ? t('Empty: as it is') : t('Empty: none') },
      { name: 'from', label: t('From'), value: known.from, placeholder: 'ops@example.org', isShown: isMail },
      { name: 'to', label: t('To'), value: (known.to || []).join(' '), isShown: isMail },
      { name: 'keyword', label: t('Keyword'), value: known.keyword, hint: t('Begins each message, for robots that ask for one'), isShown: isWeb },
      { name: 'enabled', type: 'checkbox', label: t('Switched on'), value: channel ? channel.enabled : true },
    ],
    action: t('Save'),
    async submit(values) {
      const name = channel ? channel.name : values.name;
      const own = isMail(values)
        ? { host: values.host, port: Number(values.port), security: values.security, user: values.user || undefined, from: values.from, to: listOf(values.to) }
        : { url: values.url, keyword: values.keyword || undefined };
      await put(path`alerts/channels/${name}`, { kind: values.kind, secret: values.secret || undefined, enabled: values.enabled, ...own });
      say(t('{name} is changed', { name }));
      done();
    },
  });
}

function removeChannel(channel, done) {
  ask({
    title: t('Delete {name}?', channel),
    text: t('It is told nothing any more.'),
    isDanger: true,
    action: t('Delete the channel'),
    async submit() {
      await del(path`alerts/channels/${channel.name}`);
      done();
    },
  });
}

async function test(channel, done) {
  say(t('A test message is on its way…'));
  try {
    const result = await post(path`alerts/channels/${channel.name}/test`);
    say(result.delivered ? t('{name} took the test message', channel) : result.problem);
  } catch (failure) {
    say(failure.message);
  }
  done();
}

function silence(alert, done) {
  ask({
    title: t('Tell nobody for a while'),
    fields: [
      { name: 'rule', label: t('Rule'), value: alert ? alert.rule : '*', hint: t('* stands for anything') },
      { name: 'subject', label: t('About'), value: alert ? alert.subject : '*' },
      { name: 'lasting', label: t('For'), value: '2h', isRequired: true, placeholder: '2h' },
      { name: 'reason', label: t('Reason'), placeholder: t('planned work') },
    ],
    action: t('Silence'),
    async submit(values) {
      await post('alerts/silences', values);
      say(t('Nobody is told until it is over'));
      done();
    },
  });
}
