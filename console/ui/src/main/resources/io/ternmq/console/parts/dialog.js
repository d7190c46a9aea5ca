// Modal dialogs for confirmations and forms, one at a time.
import { defineComponent, h, nextTick, reactive, ref, shallowRef, watch } from '../lib/vue.js';
import { refresh } from '../core/api.js';
import { withEdit, withLineFeeds } from '../core/editing.js';
import { route } from '../core/route.js';
import { has } from '../core/session.js';
import { t } from '../core/text.js';
import { button, problemBox, problemDetail, problemTitle } from './basics.js';

const open = shallowRef(null);
let asked = 0;

/**
 * Opens a dialog.
 *
 * @param title the heading
 * @param text the consequences of the action
 * @param fields {name, label, type, value, hint, options, isRequired, placeholder, isShown(values), needs: a capability,
 *   needsUnit: whether a bare number is rejected, with the placeholder as the example, unit(values): that of a number,
 *   isFuture: whether a past time is rejected}, or {show(values), isShown(values)} for other content between them
 * @param typed a name that the user must type to confirm
 * @param more(values) renders extra content below the fields
 * @param action the label of the submit button; none for a dialog that only shows something
 * @param isDanger whether the action is destructive
 * @param review receives what submit does, and may return {id, show(), action}: a plan that the user must confirm
 *   first, and again if its id has changed by then
 * @param submit receives all values, and those that the user has changed. An error that it throws is shown. It may
 *   open the next dialog. The page is reloaded afterwards
 */
export function ask(dialog) {
  open.value = { ...dialog, key: ++asked };
}

let said = 0;
export const notice = ref(null);
/** Shows a short notification. */
export function say(text) {
  notice.value = text;
  clearTimeout(said);
  said = setTimeout(() => (notice.value = null), 6000);
}

export const report = (failure) => say(problemTitle(failure) + ': ' + problemDetail(failure));

const acting = new WeakSet();
/** A button's handler for a change that needs no dialog. A double click makes it once. `run` results in the notification. */
export const act = (run) => async ({ detail, currentTarget }) => {
  if (detail > 1 || acting.has(currentTarget)) return;
  acting.add(currentTarget);
  try {
    say(await run());
  } finally {
    acting.delete(currentTarget);
    refresh();
  }
};

const BARE_NUMBER = /\d(?!\d|\.\d|\s*[a-z])/i;

/** The server would take a bare number for milliseconds or bytes, which nobody means here. */
function requireUnit({ label, placeholder }, typed) {
  if (typed.trim() !== '0' && BARE_NUMBER.test(typed)) {
    throw new Error(t('{label}: {typed} (expected: a number with its unit, such as {example})', { label, typed, example: placeholder }));
  }
}

function requireFuture({ label }, typed) {
  if (new Date(typed) < Date.now()) throw new Error(t('{label}: {typed} (expected: a time in the future, or none for now)', { label, typed: typed.replace('T', ' ') }));
}

const shownFields = ({ fields = [] }, values) => fields.filter((field) => (!field.needs || has(field.needs)) && (!field.isShown || field.isShown(values)));

/** Closes the dialog and the notification, which the next user must not see. */
export function dismiss() {
  open.value = null;
  notice.value = null;
}

export const Notice = () => h('div', { class: 'notice', role: 'status' }, notice.value ? h('span', notice.value) : null);

export const Dialog = defineComponent(() => {
  const element = ref(null);
  const values = reactive({});
  const state = reactive({ typed: '', problem: null, isBusy: false });
  const review = shallowRef(null);

  watch(() => JSON.stringify(route), () => close(open.value)); // it belongs to the page that opened it
  watch(values, () => (review.value = null));
  watch(open, async (dialog) => {
    Object.keys(values).forEach((name) => delete values[name]);
    Object.assign(state, { typed: '', problem: null, isBusy: false });
    review.value = null;
    if (!dialog) return;
    (dialog.fields || []).forEach((field) => (values[field.name] = field.value ?? ''));
    await nextTick();
    element.value.showModal();
  });

  /** The close event is asynchronous, so the next dialog may already be open. */
  function close(dialog) {
    if (open.value !== dialog) return;
    if (element.value && element.value.open) element.value.close(); // restores the focus
    open.value = null;
  }

  async function submit(event) {
    const dialog = open.value;
    event.preventDefault();
    state.isBusy = true;
    state.problem = null;
    try {
      const changed = (dialog.fields || []).filter(({ name, value }) => String(values[name]) !== String(value ?? ''));
      const [all, edited] = [{ ...values }, Object.fromEntries(changed.map(({ name }) => [name, values[name]]))];
      shownFields(dialog, all).filter(({ name, needsUnit }) => needsUnit && name in edited).forEach((field) => requireUnit(field, all[field.name]));
      shownFields(dialog, all).filter(({ isFuture }) => isFuture).forEach((field) => requireFuture(field, all[field.name]));
      const confirmed = review.value;
      const plan = await dialog.review?.(all, edited);
      if (open.value !== dialog) return;
      if (plan && plan.id !== confirmed?.id) {
        review.value = plan;
        return;
      }
      try {
        await dialog.submit(all, edited);
      } finally {
        refresh(); // a request that has failed may have changed something too
      }
      close(dialog);
    } catch (failure) {
      if (open.value === dialog) state.problem = failure;
      else report(failure);
    } finally {
      state.isBusy = false;
    }
  }

  return () => {
    const dialog = open.value;
    if (!dialog) return null;
    const mayGo = !dialog.typed || state.typed === dialog.typed;
    return h('dialog', {
      key: dialog.key, ref: element, 'aria-labelledby': 'dialog-title', onClose: () => close(dialog), class: { wide: dialog.isWide },
    },
      h('form', { onSubmit: submit }, [
        h('h2', { id: 'dialog-title' }, dialog.title),
        dialog.text && h('p', dialog.text),
        shownFields(dialog, values).map((field) => (field.show ? field.show(values) : fieldOf(field, values, state.problem))),
        dialog.more && dialog.more(values),
        dialog.typed && h('label', { class: 'field' }, [
          h('span', t('Type {name} to confirm', { name: dialog.typed })),
          h('input', {
            value: state.typed, autocomplete: 'off', spellcheck: 'false', autofocus: true,
            onInput: (event) => (state.typed = event.target.value),
          }),
        ]),
        h('div', { class: 'footer' }, [
          review.value && h('div', { class: 'review', role: 'status' }, review.value.show()),
          problemBox(state.problem),
          h('div', { class: 'actions' }, [
            button(dialog.action ? t('Cancel') : t('Close'), () => close(dialog)),
            dialog.action && h('button', {
              type: 'submit', class: dialog.isDanger || review.value ? 'danger' : 'primary', disabled: !mayGo || state.isBusy,
              onClick: (event) => event.detail > 1 && event.preventDefault(), // a double click must not confirm a plan unseen
            }, review.value?.action ?? dialog.action),
          ]),
        ]),
      ]));
  };
});

/** A labelled form field, marked as invalid if the problem names it. */
export function fieldOf(field, values, problem) {
  const isWrong = problem && problem.field === field.name;
  const shared = {
    name: field.name, required: field.isRequired, placeholder: field.placeholder, 'aria-invalid': isWrong ? 'true' : undefined,
    onInput: (event) => (values[field.name] = event.target.value),
  };
  if (field.type === 'checkbox') {
    return h('label', { class: 'check', key: field.name }, [
      h('input', {
        type: 'checkbox', checked: values[field.name], onChange: (event) => (values[field.name] = event.target.checked),
      }),
      h('span', [field.label, field.hint && h('small', field.hint)]),
    ]);
  }
  const hasLines = field.type === 'textarea' || /[\r\n]/.test(field.value ?? ''); // an input would drop the line breaks
  let control;
  if (field.type === 'select') {
    const isListed = field.value === undefined || field.options.some(([value]) => value === field.value);
    control = h('select', { ...shared, value: values[field.name], onInput: undefined, onChange: shared.onInput },
      [...field.options, ...(isListed ? [] : [[field.value, field.value]])]
        .map(([value, label]) => h('option', { value, selected: value === values[field.name] }, label)));
  } else if (hasLines) {
    control = h('textarea', {
      ...shared, rows: field.rows || (field.type ? 8 : 2), spellcheck: 'false', class: 'mono', value: withLineFeeds(values[field.name] ?? ''),
      onInput: (event) => (values[field.name] = withEdit(values[field.name], event.target.value)),
    });
  } else {
    control = h('input', {
      ...shared, type: field.type || 'text', value: values[field.name], min: field.min, max: field.max, step: field.step,
      autocomplete: 'off', spellcheck: 'false',
    });
  }
  const unit = field.unit?.(values);
  return h('label', { class: ['field', { whole: field.type === 'textarea' }], key: field.name },
    [h('span', unit ? `${field.label} (${unit})` : field.label), control, field.hint && h('small', field.hint)]);
}
