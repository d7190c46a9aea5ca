// A group's rates, and when it will catch up.
import { defineComponent, h, shallowRef, watch } from '../lib/vue.js';
import { get, path, server } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { sees } from '../core/session.js';
import { rate, span, t } from '../core/text.js';
import { card, facts } from './basics.js';

const TOPICS_MAX = 20;
const WINDOW_S = 60;
/** Kafka's consumers commit every five seconds, and their lag seems to stand still in between. */
const WINDOW_S_MIN = 5.5;

export const Rates = defineComponent({
  props: { group: Object },
  setup(props) {
    const topics = () => props.group.topics.map(({ topic }) => topic).filter((topic) => !topic.startsWith('%'));
    const sent = useLoaded(topics, async (signal) => {
      if (topics().length > TOPICS_MAX || !topics().every((topic) => sees('topic', topic))) return null;
      const all = await Promise.all(topics().map((topic) => get(path`topics/${topic}`, {}, signal)));
      return { perSecond: all.reduce((sum, topic) => sum + topic.sentPerSecond, 0) };
    }, { every: 5000 });

    // The two rates do not give the trend, because filters skip messages and retries deliver them again.
    const samples = shallowRef([]);
    watch(() => server.epoch, () => (samples.value = [])); // a reset or a skip is no trend
    watch(() => props.group, ({ lagMessages }) => {
      const seconds = performance.now() / 1000;
      samples.value = [...samples.value.filter((sample) => seconds - sample.seconds <= WINDOW_S), { seconds, lagMessages }];
    }, { immediate: true });

    return () => {
      const [first, last] = [samples.value[0], samples.value.at(-1)];
      const seconds = first ? last.seconds - first.seconds : 0;
      const growth = seconds < WINDOW_S_MIN ? null : (last.lagMessages - first.lagMessages) / seconds;
      return card(t('Rates'), t('Last minute'), h('div', { class: 'pad' }, facts([
        [t('Messages in'), sent.data && t('{n} /s', { n: rate(sent.data.perSecond) })],
        [t('Messages out'), t('{n} /s', { n: rate(props.group.givenPerSecond) })],
        [t('Catches up'), forecast(props.group, growth)],
      ])));
    };
  },
});

/** @param growth the change of the lag per second; null while it is unknown */
function forecast({ lagMessages: lag, consumeEnabled, members, givenPerSecond }, growth) {
  if (lag === 0) return t('It has no lag.');
  if (!consumeEnabled) return t('Not while it is paused.');
  if (members === 0) return t('Not without consumers.');
  if (growth === null) return t('Measuring…');
  if (growth < 0 && givenPerSecond === 0) return t('Unknown: the lag has shrunk without deliveries.');
  if (growth < 0) return t('In about {time}: the lag shrinks by {n} /s.', { time: span(Math.max(1, lag / -growth)), n: rate(-growth) });
  return growth > 0 ? t('Not at this rate: the lag grows by {n} /s.', { n: rate(growth) }) : t('Not at this rate: the lag does not shrink.');
}
