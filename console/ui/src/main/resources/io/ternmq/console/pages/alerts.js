// Active alerts, rules, notification channels and silences.
import { defineComponent, h, watch } from '../lib/vue.js';
import { del, get, path, post, put } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { route, to } from '../core/route.js';
import { hasRole } from '../core/session.js';
import { number, phrase, serverText, t } from '../core/text.js';
import { button, card, clock, empty, head, mono, tag } from '../parts/basics.js';
import { act, ask, say } from '../parts/dialog.js';
import { table } from '../parts/table.js';

const TABS = { now: phrase('Active'), rules: phrase('Rules'), channels: phrase('Notification channels'), silences: phrase('Silences') };

/** The label of each metric, and the unit of its threshold. */
const METRICS = {
  'lag-messages': [phrase('Consumer lag (messages)'), phrase('messages')],
  'lag-seconds': [phrase('Consumer lag (time)'), phrase('seconds')],
  'no-consumer': [phrase('Lag without consumers'), phrase('messages')],
  expiring: [phrase('Unconsumed messages near expiry'), phrase('%')],
  'dead-letters': [phrase('New dead letters in 15 minutes'), phrase('messages')],
  disk: [phrase('Disk usage'), phrase('%')],
  damage: [phrase('Log corruption'), phrase('ranges')],
  'rate-drop': [phrase('Send rate drop'), phrase('%')],
  'failed-schedule': [phrase('Schedule failure'), ''],
  'backup-age': [phrase('Age of the last backup'), phrase('seconds')],
  'transaction-age': [phrase('Age of a Kafka transaction'), phrase('seconds')],
  health: [phrase('Severity of a problem'), ''],
};
const KINDS = [['dingtalk', phrase('DingTalk')], ['feishu', phrase('Feishu')], ['wecom', phrase('WeCom')], ['slack', phrase('Slack')], ['email', phrase('Email')], ['webhook', phrase('Webhook')]];
const SECURITIES = [['starttls', phrase('STARTTLS')], ['tls', phrase('TLS')], ['none', phrase('none')]];

const unitOf = (metric) => (METRICS[metric]?.[1] ? t(METRICS[metric][1]) : '');
const threshold = (rule) => (number(rule.above) + ' ' + unitOf(rule.watch)).trim();

const status = ({ enabled }) => (enabled ? tag(t('enabled'), 'good') : tag(t('disabled'), 'warn'));
/** A field that was not edited still holds the server's list, whose items may contain separators. */
const listOf = (value) => (Array.isArray(value) ? value : value.split(/[\s,;，；]+/).filter(Boolean));
const kindName = (kind) => t((KINDS.find(([value]) => value === kind) || [kind, kind])[1]);

export const Alerts = defineComponent(() => {
  const tab = () => (route.query.tab in TABS ? route.query.tab : 'now');
  const alerts = useLoaded(() => 0, (signal) => get('alerts', {}, signal), { every: 5000 });
  const list = useLoaded(tab, (signal) => (tab() === 'now' ? null : get('alerts/' + tab(), {}, signal)), { every: 10000 });
  watch(tab, () => (list.data = null)); // the rows of one tab do not fit the columns of another

  const isOperator = hasRole('operator');
  const SHOW = { now, rules, channels, silences };

  function now() {
    return card(null, null, ...table(t('Alerts'), [
      { title: t('Since'), class: 'keep', cell: (alert) => clock(alert.since) },
      { title: t('Description'), class: 'wrap', cell: (alert) => [serverText(alert.text), ' ', alert.silenced && tag(t('silenced'))] },
      { title: t('Rule'), class: 'keep', cell: (alert) => alert.rule },
      { title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num', cell: (alert) => isOperator && !alert.silenced
        && button(t('Silence'), () => silence(alert), { isSmall: true }) },
    ], alerts, {
      key: (alert) => alert.rule + ' ' + alert.subject,
      none: empty(t('No issues'), t('Alerts appear here while a rule is firing, and are sent to the notification channels.')),
    }));
  }

  function rules() {
    return card(t('Rules'), isOperator && button(t('Create rule'), () => editRule(null), { isSmall: true }), ...table(t('Rules'), [
      { title: t('Name'), class: 'name', cell: (rule) => rule.name },
      { title: t('Metric'), cell: (rule) => t((METRICS[rule.watch] || [rule.watch])[0]) },
      { title: t('Threshold'), num: true, cell: (rule) => threshold(rule) },
      { title: t('For'), class: 'keep', cell: (rule) => rule.lasting },
      { title: t('Applies to'), class: 'name', cell: (rule) => rule.of.join(', ') || t('All') },
      { title: t('Status'), cell: status },
      actions(editRule, removeRule),
    ], list, { key: (rule) => rule.name }));
  }

  function channels() {
    return card(t('Notification channels'), isOperator && button(t('Create channel'), () => editChannel(null), { isSmall: true }), ...table(t('Notification channels'), [
      { title: t('Name'), class: 'name', cell: (channel) => channel.name },
      { title: t('Type'), cell: (channel) => kindName(channel.kind) },
      { title: t('Address'), class: 'wrap', cell: (channel) => mono(channel.url || (channel.to || []).join(', ')) },
      { title: t('Last notified'), class: 'keep', cell: (channel) => clock(channel.toldAt) },
      { title: t('Status'), class: 'wrap', cell: (channel) => (channel.problem ? [tag(t('failed'), 'bad'), ' ', channel.problem] : status(channel)) },
      actions(editChannel, removeChannel, test),
    ], list, {
      key: (channel) => channel.name,
      none: empty(t('No notification channels yet'), t('Send alerts to DingTalk, Feishu, WeCom, Slack, email or a webhook.'), isOperator && button(t('Create channel'), () => editChannel(null), { kind: 'primary' })),
    }));
  }

  function silences() {
    return card(t('Silences'), isOperator && button(t('Create silence'), () => silence(null), { isSmall: true }), ...table(t('Silences'), [
      { title: t('Until'), class: 'keep', cell: (one) => clock(one.until) },
      { title: t('Rule'), class: 'name', cell: (one) => (one.rule === '*' ? t('All') : one.rule) },
      { title: t('Resource'), class: 'name', cell: (one) => (one.subject === '*' ? t('All') : one.subject) },
      { title: t('Reason'), class: 'name', cell: (one) => one.reason },
      { title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num', cell: (one) => isOperator
        && button(t('End now'), act(() => del(path`alerts/silences/${one.id}`).then(() => t('The silence has ended'))), { isSmall: true }) },
    ], list, { key: (one) => one.id, none: empty(t('No active silences'), t('A silence suppresses notifications, for example during maintenance.')) }));
  }

  return () => [
    head(t('Alerts')),
    h('nav', { class: 'tabs', 'aria-label': t('Alert sections') }, Object.entries(TABS).map(([value, label]) =>
      h('a', { href: to(['alerts'], { tab: value === 'now' ? '' : value }), 'aria-current': value === tab() ? 'page' : undefined }, t(label)))),
    h('div', { key: tab() }, SHOW[tab()]()),
  ];
});

function actions(edit, remove, onTest) {
  return { title: h('span', { class: 'unseen' }, t('Actions')), class: 'keep num', cell: (one) => hasRole('operator') && [
    onTest && [button(t('Test'), act(() => onTest(one)), { isSmall: true }), ' '],
    button(t('Edit'), () => edit(one), { isSmall: true }), ' ', button(t('Delete'), () => remove(one), { isSmall: true }),
  ] };
}

function editRule(rule) {
  ask({
    title: rule ? t('Edit {name}', rule) : t('Create rule'),
    isWide: true,
    fields: [
      ...(rule ? [] : [{ name: 'name', label: t('Name'), isRequired: true, placeholder: 'billing-lag' }]),
      { name: 'watch', type: 'select', label: t('Metric'), value: rule ? rule.watch : 'lag-messages', options: Object.entries(METRICS).map(([value, [text]]) => [value, t(text)]) },
      { name: 'above', type: 'number', min: 0, label: t('Threshold'), value: rule ? rule.above : '', unit: ({ watch }) => unitOf(watch), hint: t('Leave empty for the default') },
      { name: 'lasting', label: t('For'), value: rule ? rule.lasting : '5m', placeholder: '5m', needsUnit: true, hint: t('How long the threshold must be exceeded before the alert fires') },
      { name: 'repeat', label: t('Repeat interval'), value: rule ? rule.repeat : '4h', placeholder: '4h', needsUnit: true },
      { name: 'of', label: t('Include groups, topics or schedules'), value: rule ? rule.of.join(' ') : '', placeholder: 'billing*' },
      { name: 'except', label: t('Exclude'), value: rule ? rule.except.join(' ') : '' },
      { name: 'channels', label: t('Notification channels'), value: rule ? rule.channels.join(' ') : '', hint: t('Leave empty for all') },
      { name: 'enabled', type: 'checkbox', label: t('Enabled'), value: rule ? rule.enabled : true },
    ],
    action: rule ? t('Save') : t('Create'),
    async submit(all, edited) {
      const name = rule ? rule.name : all.name;
      const values = rule ? { ...await get(path`alerts/rules/${name}`), ...edited } : all;
      await put(path`alerts/rules/${name}`, {
        watch: values.watch, above: values.above === '' ? undefined : Number(values.above), lasting: values.lasting || undefined, repeat: values.repeat || undefined,
        of: listOf(values.of), except: listOf(values.except), channels: listOf(values.channels), enabled: values.enabled,
      }, { isNew: !rule });
      say(t('Saved {name}', { name }));
    },
  });
}

function removeRule(rule) {
  ask({
    title: t('Delete {name}?', rule),
    text: t('A built-in rule is reset to its defaults instead of being deleted.'),
    isDanger: true,
    action: t('Delete rule'),
    async submit() {
      await del(path`alerts/rules/${rule.name}`);
    },
  });
}

function editChannel(channel) {
  const isMail = (values) => values.kind === 'email';
  const isWeb = (values) => !isMail(values);
  const known = channel || {};
  ask({
    title: channel ? t('Edit {name}', channel) : t('Create channel'),
    isWide: true,
    fields: [
      ...(channel ? [] : [{ name: 'name', label: t('Name'), isRequired: true, placeholder: 'on-call' }]),
      { name: 'kind', type: 'select', label: t('Type'), value: known.kind || 'dingtalk', options: KINDS.map(([value, text]) => [value, t(text)]) },
      { name: 'url', label: t('Webhook URL'), value: known.url, isShown: isWeb },
      { name: 'host', label: t('SMTP server'), value: known.host, placeholder: 'smtp.example.org', isShown: isMail },
      { name: 'port', type: 'number', label: t('Port'), value: known.port || 587, isShown: isMail },
      { name: 'security', type: 'select', label: t('Encryption'), value: known.security || 'starttls', options: SECURITIES.map(([value, text]) => [value, t(text)]), isShown: isMail },
      { name: 'user', label: t('User'), value: known.user, isShown: isMail },
      { name: 'secret', type: 'password', label: t('Secret or password'), value: '', isShown: (values) => !values.dropsSecret,
        hint: known.hasSecret ? t('Leave empty to keep it. If you change the address, enter it again.') : t('Optional') },
      { name: 'dropsSecret', type: 'checkbox', label: t('Remove the secret'), value: false, isShown: () => known.hasSecret },
      { name: 'from', label: t('Sender'), value: known.from, placeholder: 'ops@example.org', isShown: isMail },
      { name: 'to', label: t('Recipients'), value: (known.to || []).join(' '), isShown: isMail },
      { name: 'keyword', label: t('Keyword'), value: known.keyword, hint: t('Prefixed to each notification, for bots that require a keyword'), isShown: isWeb },
      { name: 'enabled', type: 'checkbox', label: t('Enabled'), value: channel ? channel.enabled : true },
    ],
    action: channel ? t('Save') : t('Create'),
    async submit(all, edited) {
      const name = channel ? channel.name : all.name;
      const values = { ...all, ...(channel && await get(path`alerts/channels/${name}`)), ...edited };
      const secret = values.dropsSecret ? '' : values.secret || undefined;
      if (edited.url?.includes('…')) throw new Error(t('The end of the URL is hidden. Enter the whole URL.'));
      const own = isMail(values)
        ? { host: values.host, port: Number(values.port), security: values.security, user: values.user || undefined, from: values.from, to: listOf(values.to) }
        : { url: values.url };
      await put(path`alerts/channels/${name}`, { kind: values.kind, secret, keyword: values.keyword || undefined, enabled: values.enabled, ...own }, { isNew: !channel });
      say(t('Saved {name}', { name }));
    },
  });
}

function removeChannel(channel) {
  ask({
    title: t('Delete {name}?', channel),
    text: t('The channel will receive no more notifications.'),
    isDanger: true,
    action: t('Delete channel'),
    async submit() {
      await del(path`alerts/channels/${channel.name}`);
    },
  });
}

async function test(channel) {
  say(t('Sending a test notification…'));
  const result = await post(path`alerts/channels/${channel.name}/test`);
  return result.delivered ? t('Test notification delivered to {name}', channel) : result.problem;
}

function silence(alert) {
  ask({
    title: t('Silence alerts'),
    fields: [
      { name: 'rule', label: t('Rule'), value: alert ? alert.rule : '*', hint: t('* matches any text') },
      { name: 'subject', label: t('Resource'), value: alert ? alert.subject : '*' },
      { name: 'lasting', label: t('Duration'), value: '2h', isRequired: true, placeholder: '2h', needsUnit: true },
      { name: 'reason', label: t('Reason'), placeholder: t('Planned maintenance') },
    ],
    action: t('Silence'),
    async submit(values) {
      await post('alerts/silences', values);
      say(t('Silence created'));
    },
  });
}
