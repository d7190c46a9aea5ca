// List filters. Their values are written to the URL after a short delay.
import { h, reactive, watch } from '../lib/vue.js';
import { change, route } from '../core/route.js';

const WAIT_MS = 300;

/** What was typed and is not in the URL yet. Without it, a refresh of the page would put the old text back. */
const typed = reactive(new Map());
let timer = 0;

function apply() {
  const query = Object.fromEntries(typed);
  typed.clear();
  if (Object.keys(query).length > 0) change({ ...query, cursor: '' }, { isStep: false });
}

watch(() => route.parts.join('/'), () => typed.clear());
// A link or the Back button that sets a filter wins over text that was typed just before.
watch(() => route.query, (now, before) => [...typed.keys()].filter((name) => now[name] !== before[name]).forEach((name) => typed.delete(name)));

export function filterField(label, name, { isWide = false, type = 'search', placeholder, list } = {}) {
  return h('label', { key: name, class: { grow: isWide } }, [label, h('input', {
    type, placeholder, list, spellcheck: 'false', value: typed.get(name) ?? route.query[name] ?? '', onBlur: apply,
    onInput(event) {
      typed.set(name, event.target.value);
      clearTimeout(timer);
      timer = setTimeout(apply, WAIT_MS);
    },
  })]);
}

/** A value that is in force is always shown, also if it is not among the options. */
export function filterChoice(label, name, options, chosen = route.query[name] || '') {
  const all = options.some(([value]) => value === chosen) ? options : [...options, [chosen, chosen]];
  return h('label', { key: name }, [label, h('select', {
    onChange: (event) => change({ [name]: event.target.value, cursor: '' }),
  }, all.map(([value, text]) => h('option', { key: value, value, selected: value === chosen }, text)))]);
}
