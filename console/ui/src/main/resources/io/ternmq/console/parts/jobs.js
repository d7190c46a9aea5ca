// Background jobs: their progress, and a button to stop them.
import { defineComponent, h, ref } from '../lib/vue.js';
import { del, get, path } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { clock, button, card, progress, tag } from './basics.js';
import { may, seesAny } from '../core/session.js';
import { phrase, serverText, t } from '../core/text.js';

const SHOWN_MAX = 5;
const STATES = { running: phrase('running'), done: phrase('completed'), stopped: phrase('stopped'), failed: phrase('failed') };

/** The result per message, loaded when the list is expanded. */
const Outcomes = defineComponent({
  props: { job: Object },
  setup(props) {
    const isOpen = ref(false);
    const list = useLoaded(() => [isOpen.value, props.job.done + props.job.failed], (signal) => (isOpen.value
      ? get(path`jobs/${String(props.job.id)}/outcomes`, {}, signal) : { items: [] }));
    return () => h('details', { onToggle: (event) => (isOpen.value = event.target.open) }, [
      h('summary', t('Result per message')),
      h('ul', { class: 'outcomes' }, (list.data ? list.data.items : []).map((one) => h('li', { class: 'wrap', key: one.subject }, [
        h('span', { class: 'mono' }, one.subject), ' ', one.problem ? h('span', { class: 'bad' }, one.problem) : t('resolved'),
      ]))),
    ]);
  },
});

export const useJobs = () => useLoaded(() => 0, (signal) => (seesAny() ? get('jobs', {}, signal) : null), { every: 1000 });

export function jobCards(jobs) {
  const items = jobs.data ? jobs.data.items.slice(0, SHOWN_MAX) : [];
  return items.map((job) => card(serverText(job.name), job.state === 'running' ? null : tag(t(STATES[job.state]), job.state === 'done' ? 'good' : 'warn'),
    h('div', { class: 'pad', key: job.id }, [
      progress(job.total ? (job.done + job.failed) / job.total : 1, serverText(job.name)),
      h('p', { class: 'muted' }, [
        t('{done} of {total} resolved', { done: job.done, total: job.total }),
        job.failed > 0 && ' · ' + t('{n} rejected', { n: job.failed }), ' · ', clock(job.started),
      ]),
      h(Outcomes, { job }),
      job.state === 'running' && may('manage', 'group', job.group) && h('div', { class: 'actions left' }, button(t('Stop'), async () => {
        await del(path`jobs/${String(job.id)}`);
        jobs.reload({ isQuiet: true });
      }, { isSmall: true })),
    ])));
}

