// Background jobs: their progress, and a button to stop them.
import { defineComponent, h, ref } from '../lib/vue.js';
import { del, get, path } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { clock, button, card, firstProblem, progress, tag } from './basics.js';
import { act } from './dialog.js';
import { may, seesAny } from '../core/session.js';
import { serverText, t } from '../core/text.js';

const EARLIER_MAX = 20;

function stateOf({ state, done, failed }) {
  if (state === 'running') return tag(t('running'));
  if (state === 'failed' || (failed > 0 && done === 0)) return tag(t('failed'), 'bad');
  if (state === 'stopped') return tag(t('stopped'), 'warn');
  return failed > 0 ? tag(t('partly rejected'), 'warn') : tag(t('completed'), 'good');
}

/** The result per message, loaded when the list is expanded. */
const Outcomes = defineComponent({
  props: { job: Object },
  setup(props) {
    const isOpen = ref(false);
    const list = useLoaded(() => [isOpen.value, props.job.done + props.job.failed], (signal) => (isOpen.value
      ? get(path`jobs/${String(props.job.id)}/outcomes`, {}, signal) : { items: [] }));
    return () => h('details', { onToggle: (event) => (isOpen.value = event.target.open) }, [
      h('summary', t('Result per message')),
      firstProblem(list),
      h('ul', { class: 'outcomes' }, (list.data ? list.data.items : []).map((one) => h('li', { class: 'wrap', key: one.subject }, [
        h('span', { class: 'mono' }, one.subject), ' ', one.problem ? h('span', { class: 'bad' }, one.problem) : t('resolved'),
      ]))),
    ]);
  },
});

export const useJobs = () => useLoaded(() => 0, (signal) => (seesAny() ? get('jobs', {}, signal) : null), { every: 1000 });

function jobView(job) {
  return h('div', { class: 'job', key: job.id }, [
    h('p', { class: 'wrap' }, [
      stateOf(job), ' ', h('b', serverText(job.name)), ' · ', t('{done} of {total} resolved', job),
      job.failed > 0 && ' · ' + t('{n} rejected', { n: job.failed }), ' · ', clock(job.started), ' ',
      job.state === 'running' && may('manage', 'group', job.group)
        && button(t('Stop'), act(() => del(path`jobs/${String(job.id)}`).then(() => t('Stopping…'))), { isSmall: true }),
    ]),
    job.state === 'running' && progress(job.total ? (job.done + job.failed) / job.total : 1, serverText(job.name)),
    job.failures.length > 0 && h('p', { class: 'muted wrap' }, t('Last error: {reason}', { reason: job.failures.at(-1) })),
    h(Outcomes, { job }),
  ]);
}

/** The running jobs and the newest one. The others are folded, so that the list below stays in sight. */
export function jobCard(jobs) {
  const all = jobs.data?.items ?? [];
  const shown = all.filter((job, at) => at === 0 || job.state === 'running');
  const earlier = all.filter((job) => !shown.includes(job)).slice(0, EARLIER_MAX);
  return firstProblem(jobs) || (all.length > 0 && card(null, null, shown.map(jobView), earlier.length > 0
    && h('details', { class: 'job' }, [h('summary', t('{n} earlier job{n:s}', { n: earlier.length })), earlier.map(jobView)])));
}
