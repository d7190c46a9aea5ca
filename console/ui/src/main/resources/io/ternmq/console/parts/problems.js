// The server's list of problems. The server finds and sorts them; this file only words them and links to their pages.
import { defineComponent, h, ref } from '../lib/vue.js';
import { failureOf } from '../core/message.js';
import { to } from '../core/route.js';
import { phrase, problemWords, rich, serverText, span, t } from '../core/text.js';
import { button, clock, link, mono, tag } from './basics.js';

const SHOWN_MAX = 8;

/** The label and style of each severity. */
const SEVERITIES = { critical: [phrase('critical'), 'bad'], warning: [phrase('warning'), 'warn'], notice: [phrase('notice'), ''] };

/** The page that helps with a kind of problem. */
const PAGES = [
  [/^(no-leader|node-|clock-skew|mixed-versions|zone-risk)/, phrase('View cluster'), 'cluster'],
  [/backup/, phrase('View backups'), 'backups'],
  [/^(alerts-silenced|channel-failing)/, phrase('View alerts'), 'alerts'],
  [/transaction/, phrase('View transactions'), 'transactions'],
  [/^schedule-/, phrase('View schedules'), 'schedules'],
  [/^upgrade-pending/, phrase('View settings'), 'settings'],
  [/^(open-access|setup-token)/, phrase('View users'), 'users'],
];

/** Notices are advice about the setup, so they are not counted. */
export const withoutNotices = (problems) => problems.filter(({ severity }) => severity !== 'notice');

function severityTag({ severity }) {
  const [label, kind] = SEVERITIES[severity] || SEVERITIES.warning;
  return tag(t(label), kind);
}

const lastError = ({ failure }) => failure && t('Last error: {reason}', failureOf(failure));
const lag = ({ messages }) => t('Lag: {n} message{n:s}', { n: messages });

function names({ group, topic, seconds, messages, blockedKey }) {
  return { group: h('b', group), topic: topic && link(topic, to(['topics', topic])), time: span(seconds), n: messages, key: mono(blockedKey) };
}

/** A summary and details, for the kinds that name their messages. */
const OF_MESSAGES = {
  'no-consumer': (waiting) => [rich('{group} lags by {time} on {topic} and has no consumers.', names(waiting)), lag(waiting)],
  'group-lag': (waiting) => [rich('{group} lags by {time} on {topic}.', names(waiting)), lag(waiting)],
  'blocked-key': (waiting) => [
    waiting.blockedKey ? rich('{group} is blocked at the key {key} of {topic}.', names(waiting)) : rich('{group} is blocked in a partition of {topic}.', names(waiting)),
    [t('{n} message{n:s} {n:waits|wait} behind one that fails.', { n: waiting.messages }), ' ', lastError(waiting)],
  ],
  'messages-expiring': (waiting) => [rich('Messages in {topic} will soon expire, and {group} has not consumed them.', names(waiting)), lag(waiting)],
  'dead-letters': (waiting) => [rich('{group} has {n} dead letter{n:s}.', names(waiting)), lastError(waiting)],
  'undecided-transactions': ({ messages }) => [t('{n} transaction{n:s} {n:is|are} pending.', { n: messages }), t('Several transaction checks returned no result.')],
};

const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** The detail holds measured values, and is rarely translated. A translated name therefore comes before it. */
function summaryOf(problem) {
  const { name } = problemWords(problem);
  if (problem.waiting && Object.hasOwn(OF_MESSAGES, problem.kind)) return OF_MESSAGES[problem.kind](problem.waiting);
  return name ? [h('b', name), serverText(problem.detail)] : [problem.subject && problem.detail.startsWith(problem.subject) ? problem.detail : sentence(problem.detail)];
}

function action({ kind, waiting }, pages) {
  const group = waiting?.group;
  if (kind === 'dead-letters') return link(t('View dead letters'), to(['dead-letters'], { group }), { class: 'button' });
  if (group) return link(t('View group'), to(['groups', group]), { class: 'button' });
  const [, label, page] = PAGES.find(([kinds]) => kinds.test(kind)) || [];
  return page && pages.includes(page) && link(t(label), to([page]), { class: 'button' });
}

function row(problem, pages) {
  const [summary, more] = summaryOf(problem);
  const { impact, remedy } = problemWords(problem);
  return h('li', { key: [problem.kind, problem.node, problem.subject, problem.user].join('\n'), class: { critical: problem.severity === 'critical', advice: problem.severity === 'notice' } }, [
    h('div', { class: 'wrap' }, [
      h('p', [severityTag(problem), ' ', problem.node && [mono(problem.node), ' '], summary]),
      h('p', { class: 'muted' }, [more && [more, ' · '], t('Since'), ' ', clock(problem.since)]),
      h('p', { class: 'muted' }, [t('Impact: {text}.', { text: impact }), remedy && [' ', t('Remedy: {text}.', { text: remedy })]]),
    ]),
    action(problem, pages),
  ]);
}

/** @param pages the pages that the user may open */
export const Problems = defineComponent({
  props: { problems: Array, pages: Array },
  setup(props) {
    const showsAll = ref(false);
    return () => {
      const shown = showsAll.value ? props.problems : withoutNotices(props.problems).slice(0, SHOWN_MAX);
      const hidden = props.problems.slice(shown.length);
      return props.problems.length > 0 && h('section', { class: 'card needs', 'aria-label': t('Problems') }, [
        shown.length > 0 && h('ul', shown.map((problem) => row(problem, props.pages))),
        hidden.length > 0 && h('p', { class: 'more' }, button(withoutNotices(hidden).length > 0
          ? t('Show {n} more', { n: hidden.length })
          : t('Show {n} notice{n:s} about the setup', { n: hidden.length }), () => (showsAll.value = true), { isSmall: true, kind: 'quiet' })),
      ]);
    };
  },
});
