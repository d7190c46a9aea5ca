// Finds topics and groups by a part of their name, and messages by id or key.
import { defineComponent, h, onMounted, onUnmounted, reactive, ref, watch } from '../lib/vue.js';
import { get } from '../core/api.js';
import { withoutSystemGroups } from '../core/names.js';
import { to } from '../core/route.js';
import { phrase, t } from '../core/text.js';

const WAIT_MS = 150;

export const Search = defineComponent(() => {
  const input = ref(null);
  const state = reactive({ text: '', found: [], at: 0, isOpen: false });
  let timer = 0;
  let round = 0;

  async function find() {
    const mine = ++round;
    const text = state.text.trim();
    if (!text) {
      state.found = [];
      return;
    }
    const [topics, groups] = await Promise.all([
      get('topics', { text, limit: 5 }), get('groups', { text, limit: 5 }).then(withoutSystemGroups),
    ]).catch(() => [{ items: [] }, { items: [] }]);
    if (mine !== round) return;
    const highlighted = state.at > 0 && state.found[state.at];
    state.found = [
      ...topics.items.map(({ name }) => ({ name, kind: phrase('Topic'), href: to(['topics', name]) })),
      ...groups.items.map(({ name }) => ({ name, kind: phrase('Group'), href: to(['groups', name]) })),
      { name: text, kind: phrase('Message ID or key'), href: to(['find'], { text }) },
    ];
    const isSame = ({ kind, name }, at) => kind === highlighted.kind && (name === highlighted.name || at === state.found.length - 1);
    state.at = highlighted ? Math.max(0, state.found.findIndex(isSame)) : 0;
  }
  watch(() => state.text, () => {
    state.at = 0;
    clearTimeout(timer);
    timer = setTimeout(find, WAIT_MS);
  });

  async function press(event) {
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      event.preventDefault();
      const count = state.found.length;
      if (count) state.at = (state.at + (event.key === 'ArrowDown' ? 1 : count - 1)) % count;
    } else if (event.key === 'Enter') {
      event.preventDefault();
      clearTimeout(timer);
      await find();
      if (state.found.length) choose(state.found[state.at]);
    } else if (event.key === 'Escape') {
      state.isOpen = false;
    }
  }

  function choose(found) {
    location.hash = found.href;
    state.text = '';
    state.isOpen = false;
    input.value.blur();
  }

  function slash(event) {
    const isTyping = /^(INPUT|TEXTAREA|SELECT)$/.test(document.activeElement.tagName) || document.querySelector('dialog[open]');
    if (event.key === '/' && !isTyping) {
      event.preventDefault();
      input.value.focus();
    }
  }
  onMounted(() => addEventListener('keydown', slash));
  onUnmounted(() => removeEventListener('keydown', slash));

  return () => {
    const isShown = state.isOpen && state.found.length > 0;
    return h('div', { class: 'search', role: 'search' }, [
      h('input', {
        ref: input, value: state.text, type: 'text', role: 'combobox', autocomplete: 'off', spellcheck: 'false',
        'aria-label': t('Search'), 'aria-expanded': String(isShown), 'aria-controls': 'found',
        'aria-activedescendant': isShown ? 'found-' + state.at : undefined,
        placeholder: t('Message ID, key, topic or group'),
        onInput: (event) => { state.text = event.target.value; state.isOpen = true; },
        onFocus: () => (state.isOpen = true),
        onBlur: () => setTimeout(() => (state.isOpen = false), 200),
        onKeydown: press,
      }),
      h('kbd', { 'aria-hidden': 'true' }, '/'),
      h('div', { class: 'found', id: 'found', role: 'listbox', 'aria-label': t('Search'), hidden: !isShown }, state.found.map((found, at) =>
        h('a', {
          key: found.kind + found.name, id: 'found-' + at, role: 'option', tabindex: -1, 'aria-selected': String(at === state.at),
          class: { chosen: at === state.at }, href: found.href, onClick: (event) => { event.preventDefault(); choose(found); },
        }, [h('span', { class: 'wrap' }, found.name), h('span', { class: 'muted' }, t(found.kind))]))),
    ]);
  };
});
