// Turns data into text to edit and back, without changing what the user has not touched.

const LINE_END = /\r\n|\r|\n/g;

/** The text as a textarea holds it, which knows only LF. */
export const withLineFeeds = (text) => text.replace(LINE_END, '\n');

/**
 * Applies one edit in a textarea to a text that may have other line ends. What lies before and after the edit keeps
 * its line ends, and new lines get those of the line that is edited.
 */
export function withEdit(text, typed) {
  if (!text.includes('\r')) return typed;
  const before = withLineFeeds(text);
  const ends = text.match(LINE_END);
  const shared = Math.min(before.length, typed.length);
  let head = 0;
  while (head < shared && before[head] === typed[head]) head++;
  let tail = 0;
  while (tail < shared - head && before.at(-1 - tail) === typed.at(-1 - tail)) tail++;
  const count = (part) => part.split('\n').length - 1;
  const first = count(typed.slice(0, head));
  const last = count(typed.slice(typed.length - tail));
  const added = count(typed) - first - last;
  const removed = ends.slice(first, ends.length - last);
  const fresh = Array.from({ length: added }, (unused, at) => removed[at] ?? ends[first] ?? ends.at(-1));
  const kept = [...ends.slice(0, first), ...fresh, ...ends.slice(ends.length - last)];
  let line = 0;
  return typed.replace(/\n/g, () => kept[line++]);
}

const QUOTED = /^"(?:[^"\\]|\\.)*"/;

function unquoted(text) {
  try {
    return QUOTED.exec(text)?.[0] === text ? JSON.parse(text) : text;
  } catch {
    return text;
  }
}

/** Names and values that a line cannot hold as they are become JSON strings. */
export const nameText = (name) => (/^$|^["\s]|\s$|[=\p{Cc}]/u.test(name) ? JSON.stringify(name) : name);
const valueText = (value) => (/^"|\p{Cc}/u.test(value) ? JSON.stringify(value) : value);

/** Splits lines into [name, the text after =]. The text is undefined in a line without =. */
export function pairsFrom(lines) {
  return withLineFeeds(lines).split('\n').filter((line) => line.trim()).map((line) => {
    const at = line.indexOf('=', QUOTED.exec(line)?.[0].length ?? 0);
    return at < 0 ? [unquoted(line.trim())] : [unquoted(line.slice(0, at).trim()), line.slice(at + 1)];
  });
}

export const propertyLines = (pairs) => pairs.map(([name, value]) => nameText(name) + '=' + valueText(value)).join('\n');

export const propertiesFrom = (lines) => Object.fromEntries(pairsFrom(lines).map(([name, value = '']) => [name, unquoted(value)]));

/** The properties that differ between two sets of lines. A removed one has an empty value. */
export function propertyChanges(linesBefore, linesAfter) {
  const before = new Map(Object.entries(propertiesFrom(linesBefore)));
  const after = new Map(Object.entries(propertiesFrom(linesAfter)));
  return Object.fromEntries([...before.keys(), ...after.keys()]
    .filter((name) => before.get(name) !== after.get(name))
    .map((name) => [name, after.get(name) ?? '']));
}
