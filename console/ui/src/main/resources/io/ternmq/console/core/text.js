// Texts and numbers in the user's language. English texts are the keys; words/ has the Chinese ones.
import { ref } from '../lib/vue.js';
import zhProblems from '../words/zh-problems.js';
import zhServer from '../words/zh-server.js';
import zhSettings from '../words/zh-settings.js';
import zh from '../words/zh.js';

const LANGUAGES = { en: null, zh };

function preferred() {
  const chosen = localStorage.getItem('tern-language');
  if (chosen in LANGUAGES) return chosen;
  const first = navigator.languages.find((name) => /^(en|zh)\b/i.test(name)) || 'en';
  return first.toLowerCase().startsWith('zh') ? 'zh' : 'en';
}

export const language = ref(preferred());
document.documentElement.lang = language.value === 'zh' ? 'zh-CN' : 'en';

export function setLanguage(name) {
  localStorage.setItem('tern-language', name);
  document.documentElement.lang = name === 'zh' ? 'zh-CN' : 'en';
  language.value = name;
}

/** The browser's locale, if it matches the selected language. */
function locale() {
  if (language.value === 'zh') return 'zh-CN';
  return navigator.languages.find((name) => /^en\b/i.test(name)) || 'en-GB';
}

const formats = new Map();
function format(Type, options) {
  const key = locale() + Type.name + JSON.stringify(options);
  if (!formats.has(key)) formats.set(key, new Type(locale(), options));
  return formats.get(key);
}

// {n} is a value; {n:s} and {n:one|many} are plural forms
const PLACE = /\{(\w+)(?::([^}|]*)(?:\|([^}]*))?)?\}/g;

function pattern(text) {
  const words = LANGUAGES[language.value];
  if (words && !words[text]) console.warn('No translation for: ' + text);
  return (words && words[text]) || text;
}

/** Marks a text that is passed to t() later, so that the translation test finds it. */
export const phrase = (text) => text;

const VALUES = { n: '\\d+', shard: '[\\w.-]+' };
const SERVER_PATTERNS = Object.entries(zhServer).map(([english, chinese]) => {
  const source = english.replace(/[.*+?^$()|[\]\\]/g, '\\$&').replace(/\{(\w+)\}/g, (all, name) => `(?<${name}>${VALUES[name] || '.+?'})`);
  return [new RegExp('^' + source + '$', 's'), chinese];
});
/** Longer texts stay untranslated: they may quote a client, and matching them could take long. */
const SERVER_TEXT_CHARS_MAX = 500;

/** Translates an English text from the server, such as an alert. An unknown text is returned unchanged. */
export function serverText(text) {
  if (language.value !== 'zh' || !text || text.length > SERVER_TEXT_CHARS_MAX) return text;
  for (const [english, chinese] of SERVER_PATTERNS) {
    const match = english.exec(text);
    // {text} is a server text itself; all other values are names or numbers
    if (match) return chinese.replace(PLACE, (all, name) => (name === 'text' ? serverText(match.groups.text) : match.groups[name]));
  }
  return text;
}

export const settingDoc = ({ key, doc }) => (language.value === 'zh' && zhSettings[key]) || doc;

/** A problem's impact and remedy in the user's language. Only a translation has a name for its kind. */
export function problemWords(problem) {
  const [name, impact, remedy] = (language.value === 'zh' && Object.hasOwn(zhProblems, problem.kind) && zhProblems[problem.kind]) || [];
  return { name, impact: impact ?? problem.impact, remedy: remedy || serverText(problem.remedy) };
}

function choose(count, one, many) {
  const isOne = Number(count) === 1;
  if (many === undefined) return isOne ? '' : one;
  return isOne ? one : many;
}

/** A text with its values, such as t('{n} message{n:s}', { n: 3 }). */
export function t(text, values = {}) {
  return pattern(text).replace(PLACE, (all, name, one, many) => {
    if (one !== undefined) return choose(values[name], one, many);
    return typeof values[name] === 'number' ? number(values[name]) : values[name] ?? all;
  });
}

/** Like t(), but values may be elements; returns a list of children. */
export function rich(text, values) {
  const source = pattern(text);
  const children = [];
  let end = 0;
  for (const match of source.matchAll(PLACE)) {
    children.push(source.slice(end, match.index));
    const value = values[match[1]];
    if (match[2] !== undefined) children.push(choose(value, match[2], match[3]));
    else children.push(typeof value === 'number' ? number(value) : value);
    end = match.index + match[0].length;
  }
  children.push(source.slice(end));
  return children;
}

export function number(value, digits = 0) {
  return format(Intl.NumberFormat, { maximumFractionDigits: digits }).format(value);
}

/** Small rates get a decimal, so that 0.4 is not shown as 0. */
export function rate(value) {
  return number(value, value > 0 && value < 10 ? 1 : 0);
}

/** For a chart axis: 12K. */
export function short(value) {
  return format(Intl.NumberFormat, { notation: 'compact', maximumFractionDigits: 1 }).format(value);
}

export function percent(part) {
  return format(Intl.NumberFormat, { style: 'percent', maximumFractionDigits: part < 0.1 ? 1 : 0 }).format(part);
}

export function bytes(value) {
  const units = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'];
  let unit = 0;
  let left = value;
  while (left >= 1000 && unit < units.length - 1) {
    left /= 1000;
    unit++;
  }
  return number(left, unit > 0 && left < 10 ? 1 : 0) + ' ' + units[unit];
}

/** A duration in a single unit: 41 min. */
export function duration(seconds) {
  const steps = [[86400 * 2, 86400, phrase('{n} d')], [3600 * 2, 3600, phrase('{n} h')], [100, 60, phrase('{n} min')], [0, 1, phrase('{n} s')]];
  const [, size, text] = steps.find(([from]) => seconds >= from) || steps[3];
  return t(text, { n: Math.round(seconds / size) });
}

/** A duration that was configured, without rounding: 1 min 40 s. */
export function exactDuration(seconds) {
  const ms = Math.round(seconds * 1000);
  const units = [[Infinity, 86400000, phrase('{n} d')], [24, 3600000, phrase('{n} h')], [60, 60000, phrase('{n} min')], [60, 1000, phrase('{n} s')], [1000, 1, phrase('{n} ms')]];
  const parts = units.map(([count, size, text]) => [Math.floor(ms / size) % count, text]).filter(([n]) => n > 0);
  return parts.map(([n, text]) => t(text, { n })).join(' ') || duration(0);
}

/** A rounded duration in a sentence: 41 minutes. */
export function span(seconds) {
  const steps = [
    [86400 * 2, 86400, phrase('{n} day{n:s}')],
    [3600 * 2, 3600, phrase('{n} hour{n:s}')],
    [100, 60, phrase('{n} minute{n:s}')],
    [0, 1, phrase('{n} second{n:s}')],
  ];
  const [, size, text] = steps.find(([from]) => seconds >= from) || steps[3];
  return t(text, { n: Math.round(seconds / size) });
}

const CLOCK = { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' };

/** The time of day, the date when it is another day, and the year when it is another year. */
export function time(iso) {
  if (!iso) return '–';
  const [date, now] = [new Date(iso), new Date()];
  const day = date.toDateString() !== now.toDateString() && { month: 'short', day: 'numeric' };
  const year = date.getFullYear() !== now.getFullYear() && { year: 'numeric' };
  return format(Intl.DateTimeFormat, { ...year, ...day, ...CLOCK }).format(date);
}

/** Date and time in a time zone, which it names; in the browser's if the browser does not know that one. */
export function zonedTime(iso, timeZone) {
  const options = { year: 'numeric', month: 'short', day: 'numeric', ...CLOCK, timeZoneName: 'short' };
  try {
    return new Intl.DateTimeFormat(locale(), { ...options, timeZone }).format(new Date(iso));
  } catch {
    return format(Intl.DateTimeFormat, options).format(new Date(iso));
  }
}

/** Date and time, with milliseconds and time zone. */
export function fullTime(iso) {
  if (!iso) return '–';
  const date = new Date(iso);
  const text = format(Intl.DateTimeFormat, {
    year: 'numeric', month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit',
    fractionalSecondDigits: 3, hourCycle: 'h23', timeZoneName: 'short',
  });
  return text.format(date);
}

/** The value of a datetime-local field, in the browser's time zone. */
export function localField(date) {
  const shifted = new Date(date.getTime() - date.getTimezoneOffset() * 60000);
  return shifted.toISOString().slice(0, 19);
}
