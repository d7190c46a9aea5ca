// Small shared components.
import { h } from '../lib/vue.js';
import { hasRole } from '../core/session.js';
import { fullTime, serverText, t, time } from '../core/text.js';

const SEGMENTS_MAX = 6;

export function button(label, onClick, { kind = '', isSmall = false, isDisabled = false, title } = {}) {
  return h('button', {
    type: 'button', class: [kind, { small: isSmall }], disabled: isDisabled, title, onClick,
  }, label);
}

export function link(label, href, properties = {}) {
  return h('a', { href, ...properties }, label);
}

export const tag = (text, kind = '') => h('span', { class: ['tag', kind] }, text);

export const clock = (iso) => (iso ? h('time', { datetime: iso, title: fullTime(iso) }, time(iso)) : '–');

export const mono = (text) => h('span', { class: 'mono' }, text);

/** A segmented control; each option is [value, label]. */
export function segmented(name, options, chosen, onChoose) {
  return h('div', { class: 'segmented', role: 'group', 'aria-label': name }, options.map(([value, label]) =>
    h('button', {
      type: 'button', key: value, 'aria-pressed': String(value === chosen), onClick: () => onChoose(value),
    }, label)));
}

/** Like segmented(), for any number of options. */
export function choice(name, options, chosen, onChoose) {
  if (options.length <= SEGMENTS_MAX) return segmented(name, options, chosen, onChoose);
  return h('label', [h('span', { class: 'unseen' }, name), h('select', { onChange: (event) => onChoose(event.target.value) },
    options.map(([value, label]) => h('option', { key: value, value, selected: value === chosen }, label)))]);
}

/** A bar filled to a fraction between 0 and 1. */
export function bar(part, kind = '') {
  const width = Math.round(Math.min(1, Math.max(0, part)) * 100) + '%';
  return h('span', { class: ['bar', kind], 'aria-hidden': 'true' }, h('i', { style: { width } }));
}

export function progress(part, label) {
  const now = Math.round(Math.min(1, Math.max(0, part)) * 100);
  return h('div', {
    class: 'progress', role: 'progressbar', 'aria-label': label,
    'aria-valuemin': 0, 'aria-valuemax': 100, 'aria-valuenow': now,
  }, h('i', { style: { width: now + '%' } }));
}

export function card(title, aside, ...children) {
  return h('section', { class: 'card' }, [
    title && h('div', { class: 'title' }, [h('h2', title), aside && h('span', { class: 'right' }, aside)]),
    ...children,
  ]);
}

export function head(title, beside, actions) {
  return h('div', { class: 'head' }, [
    h('h1', { tabindex: -1 }, title), beside, actions && h('div', { class: 'right' }, actions),
  ]);
}

/** A definition list of [name, value] pairs; pairs without a value are omitted. */
export function facts(pairs) {
  return h('dl', pairs.filter(([, value]) => value !== undefined && value !== null && value !== '' && value !== false)
    .map(([name, value]) => [h('dt', name), h('dd', value)]));
}

export const problemTitle = (problem) => (problem.title ? serverText(problem.title) : t('Request failed'));
export const problemDetail = (problem) => (problem.expected ? t('{field}: {value}. Expected: {expected}.', problem) : serverText(problem.message));

/** An error message, with a Retry button if `retry` is given. */
export function problemBox(problem, retry) {
  if (!problem) return null;
  return h('div', { class: 'problem', role: 'alert' }, [
    h('div', [h('strong', problemTitle(problem)), h('p', problemDetail(problem))]),
    retry && button(t('Retry'), () => retry(), { isSmall: true }),
  ]);
}

/** The error of the first of these results of useLoaded that has one. */
export function firstProblem(...loaded) {
  const failed = loaded.find((one) => one.problem);
  return failed && problemBox(failed.problem, failed.reload);
}

export function empty(title, text, action) {
  return h('div', { class: 'empty' }, [h('strong', title), text && h('p', text), action]);
}

/** Like empty(), for a list that the user's grants may have shortened. */
export const noneVisible = (title, text, action) => empty(title, hasRole('reader') ? text : t('What you have no grant for is hidden from you.'), action);

/** A placeholder for the first load. */
export const waiting = () => h('div', { class: 'waiting', role: 'status' }, t('Loading…'));

/** Copies text to the clipboard. */
export async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    const field = document.createElement('textarea'); // pages served over plain HTTP have no clipboard API
    field.value = text;
    (document.querySelector('dialog[open]') || document.body).append(field); // a dialog makes the rest inert
    field.select();
    const isCopied = document.execCommand('copy');
    field.remove();
    if (!isCopied) throw new Error(t('The browser has refused to copy.'));
  }
}
