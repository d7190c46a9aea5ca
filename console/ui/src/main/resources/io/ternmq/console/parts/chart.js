// A chart over time: one or two lines. uPlot draws; it is loaded when the first chart is shown.
import { defineComponent, h, onMounted, onUnmounted, ref, watch } from '../lib/vue.js';
import { language, short, t } from '../core/text.js';

let library = null;
function load() {
  library ??= new Promise((resolve, reject) => {
    const script = document.createElement('script');
    script.src = new URL('../lib/uplot.js', import.meta.url);
    script.onload = () => resolve(window.uPlot);
    script.onerror = reject;
    document.head.append(script);
  });
  return library;
}

const SPAN_SECONDS_MIN = 600;

const token = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

/** Points of several series on one time axis: each is [{time, value}]. */
function joined(series) {
  const times = new Map();
  series.forEach(({ points }, at) => points.forEach(({ time, value }) => {
    const second = Date.parse(time) / 1000;
    if (!times.has(second)) times.set(second, series.map(() => null));
    times.get(second)[at] = value;
  }));
  const seconds = [...times.keys()].sort((a, b) => a - b);
  return [seconds, ...series.map((one, at) => seconds.map((second) => times.get(second)[at]))];
}

export const Chart = defineComponent({
  props: { series: Array, from: Number, to: Number, height: { type: Number, default: 180 }, label: String },
  setup(props) {
    const element = ref(null);
    let plot = null;
    let size = null;

    function options(uPlot, width) {
      const axis = { stroke: token('--faint'), grid: { stroke: token('--grid'), width: 1 }, ticks: { show: false }, font: '11px system-ui, sans-serif' };
      const locale = document.documentElement.lang;
      const isLong = props.to - begin() > 2 * 86400;
      const format = new Intl.DateTimeFormat(locale, isLong ? { month: 'numeric', day: 'numeric' } : { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
      return {
        width, height: props.height, padding: [8, 8, 0, 0],
        legend: { show: false },
        cursor: { y: false, drag: { x: false, y: false }, points: { size: 7 } },
        scales: { x: { time: true, range: () => [begin(), props.to] }, y: { range: (self, min, max) => [0, Math.max(4, max * 1.12)] } },
        axes: [
          { ...axis, grid: { show: false }, space: 70, size: 24, values: (self, ticks) => ticks.map((tick) => format.format(tick * 1000)) },
          { ...axis, size: 46, space: 34, values: (self, ticks) => ticks.map((tick) => short(tick)) },
        ],
        series: [{}, ...props.series.map((one, at) => ({
          label: one.name, stroke: token('--series-' + (at + 1)), width: 1.6, points: { show: false },
          fill: at === 0 ? token('--series-1') + '17' : undefined,
          spanGaps: true,
        }))],
        hooks: { setCursor: [tell] },
      };
    }

    /** After a recent start, the few minutes of data fill the whole width. */
    function begin() {
      const first = Math.min(...props.series.map(({ points }) => (points.length ? Date.parse(points[0].time) / 1000 : props.to)));
      return Math.max(props.from, Math.min(first, props.to - SPAN_SECONDS_MIN));
    }

    const told = ref('');
    function tell(self) {
      const at = self.cursor.idx;
      if (at === null || at === undefined) {
        told.value = '';
        return;
      }
      const when = new Date(self.data[0][at] * 1000).toLocaleString(document.documentElement.lang, { month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
      told.value = when + ' · ' + props.series.map((one, i) => one.name + ' ' + short(self.data[i + 1][at] ?? 0)).join(' · ');
    }

    async function draw() {
      const uPlot = await load();
      if (!element.value) return;
      if (plot) plot.destroy();
      plot = new uPlot(options(uPlot, element.value.clientWidth), joined(props.series), element.value);
    }

    const redraw = () => draw();
    onMounted(() => {
      draw();
      size = new ResizeObserver(() => plot && plot.setSize({ width: element.value.clientWidth, height: props.height }));
      size.observe(element.value);
      addEventListener('tern-theme', redraw);
      matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);
    });
    watch(() => [props.from, props.series.length, language.value, props.to - props.from], draw);
    watch(() => props.series, () => plot && plot.setData(joined(props.series)));
    onUnmounted(() => {
      if (size) size.disconnect();
      if (plot) plot.destroy();
      removeEventListener('tern-theme', redraw);
      matchMedia('(prefers-color-scheme: dark)').removeEventListener('change', redraw);
    });

    return () => h('figure', { class: 'chart' }, [
      h('div', { ref: element, role: 'img', 'aria-label': props.label || summary(props.series) }),
      h('figcaption', { class: 'muted', 'aria-hidden': 'true' }, told.value),
    ]);
  },
});

function summary(series) {
  return series.map((one) => {
    const last = one.points.at(-1);
    return t('{name}: now {value}', { name: one.name, value: short(last ? last.value : 0) });
  }).join(', ');
}

export function legend(series) {
  return h('span', { class: 'legend' }, series.map((one, at) =>
    h('span', { key: one.name }, [h('i', { class: 'series-' + (at + 1) }), one.name])));
}

const SPARK = { width: 96, height: 22 };

/** A sparkline for a table row. */
export function spark(points) {
  if (!points || points.length < 2) return null;
  const from = Date.parse(points[0].time);
  const span = Math.max(1, Date.parse(points.at(-1).time) - from);
  const top = Math.max(1, ...points.map(({ value }) => value));
  const line = points.map(({ time, value }) => ((Date.parse(time) - from) / span * SPARK.width).toFixed(1) + ','
    + (SPARK.height - 2 - value / top * (SPARK.height - 4)).toFixed(1)).join(' ');
  return h('svg', { ...SPARK, viewBox: '0 0 96 22', class: 'spark', 'aria-hidden': 'true' }, h('polyline', { points: line }));
}
