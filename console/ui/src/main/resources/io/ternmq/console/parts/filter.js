// List filters. Their values are written to the URL after a short delay.
import { h } from '../lib/vue.js';
import { change, route } from '../core/route.js';

const WAIT_MS = 300;
const timers = {};

export function filterField(label, name, { isWide = false, type = 'search', placeholder, list } = {}) {
  return h('label', { key: name, class: { grow: isWide } }, [label, h('input', {
    type, placeholder, list, spellcheck: 'false', value: route.query[name] || '',
    onInput(event) {
      const { value } = event.target;
      clearTimeout(timers[name]);
      timers[name] = setTimeout(() => change({ [name]: value, cursor: '' }, { isStep: false }), WAIT_MS);
    },
  })]);
}

export function filterChoice(label, name, options) {
  return h('label', { key: name }, [label, h('select', {
    onChange: (event) => change({ [name]: event.target.value, cursor: '' }),
  }, options.map(([value, text]) => h('option', { value, selected: value === (route.query[name] || '') }, text)))]);
}
