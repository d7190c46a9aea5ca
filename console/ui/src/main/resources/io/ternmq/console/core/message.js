// Helpers for the body and properties of a message.
import { nameText, pairsFrom } from './editing.js';
import { t } from './text.js';

/** The system properties that a copy with this body is sent with. */
export function carriedProperties({ properties, copiedProperties = [] }, body) {
  const names = copiedProperties.filter((name) => name !== '__TERN_EMPTY' || body === '');
  return Object.fromEntries(names.map((name) => [name, properties[name]]));
}

/** Returns [user properties, system properties], each as pairs. */
export function propertiesOf({ properties, systemProperties }) {
  const all = Object.entries(properties);
  return [all.filter(([name]) => !systemProperties.includes(name)), all.filter(([name]) => systemProperties.includes(name))];
}

/** Base64 as hexadecimal digits. */
const digitsOf = (base64) => '0x' + [...atob(base64)].map((character) => character.charCodeAt(0).toString(16).padStart(2, '0')).join('');

/** Hexadecimal digits, which may follow 0x, as Base64. */
export function base64Of(digits) {
  const plain = digits.trim().replace(/^0x/, '');
  if (plain.length % 2 || /[^0-9a-f]/i.test(plain)) throw new Error(t('Not hexadecimal bytes, such as 0x00ff: {digits}', { digits }));
  return btoa(plain.replace(/../g, (pair) => String.fromCharCode(parseInt(pair, 16))));
}

const digitsOfText = (text) => '0x' + [...new TextEncoder().encode(text)].map((byte) => byte.toString(16).padStart(2, '0')).join('');
const hasControls = (text) => /\p{Cc}/u.test(text);

/** Headers as lines to edit: name=text, name=0xHEX, or only the name for a null value. */
export function headerLines(headers) {
  return headers.map((header) => {
    const { encoding, value } = header;
    const name = nameText(header.name);
    if (value === undefined) return name;
    if (encoding === 'base64') return name + '=' + digitsOf(value);
    return name + '=' + (value.startsWith('0x') || hasControls(value) ? digitsOfText(value) : value);
  }).join('\n');
}

export function headersFrom(lines) {
  return pairsFrom(lines).map(([name, value]) => {
    if (value === undefined) return { name };
    return value.startsWith('0x') ? { name, encoding: 'base64', value: base64Of(value) } : { name, value };
  });
}

/** The message's own key as it is edited; in hexadecimal if it is no printable text. */
export function editedKey({ key, binary }) {
  if (binary?.key !== undefined) return digitsOf(binary.key);
  return key && hasControls(key) ? digitsOfText(key) : key;
}

/** The key for display. An ordered message may have only its ordering key. */
export const keyOf = (message) => message.decodedKey?.json ?? rawKeyOf(message);

/** Like keyOf, for a key that is not decoded with its schema. */
const rawKeyOf = (message) => editedKey({ binary: message.binary, key: message.key ?? message.properties.__SHARDINGKEY });

/** The headers for display, as pairs. They are the own properties, unless those cannot show them all. */
export function headersOf(message, own) {
  return message.binary?.headers.map(({ name, encoding, value }) =>
    [name, value === undefined ? 'null' : encoding === 'base64' ? digitsOf(value) : value])
    ?? own.map(([name, value]) => [name, hasControls(value.replace(/[\t\r\n]/g, '')) ? digitsOfText(value) : value]);
}

export function bytesOf(message) {
  if (message.encoding !== 'base64') return new TextEncoder().encode(message.body);
  return Uint8Array.from(atob(message.body), (character) => character.charCodeAt(0));
}

/** Parses a failure as clients report it: 'CLIENT: package.SomeException: text'. */
export function failureOf(failure) {
  if (!failure) return null;
  const [, member, told] = /^(\S+[@#]\S+|\S+-\d+): (.*)$/s.exec(failure) || [null, null, failure];
  const [, error, text] = /^(?:[\w$]+\.)*([\w$]*(?:Exception|Error))(?:: (.*))?$/s.exec(told) || [];
  return { member, error, reason: text || error || told };
}

/** The body in one line, for lists. */
export function preview(message) {
  if (message.decodedBody?.json) return message.decodedBody.json.slice(0, 300);
  if (message.encoding === 'base64') return null;
  return message.body.slice(0, 300).replace(/\s+/g, ' ');
}

/** A hex dump: offset, sixteen bytes, and their printable characters. */
export function hex(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const row = [...bytes.subarray(at, at + 16)];
    const digits = row.map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const text = row.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.')).join('');
    lines.push(at.toString(16).padStart(6, '0') + '  ' + digits.padEnd(48) + ' ' + text);
  }
  return lines.join('\n');
}

/** Indents JSON without changing its numbers or member order; null if the text is not JSON. */
export function indented(text) {
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  let depth = 0;
  const line = () => '\n' + '  '.repeat(depth);
  return text.replace(/"(?:[^"\\]|\\.)*"|[{}[\],:]|\s+|[^\s"{}[\],:]+/g, (token, at) => {
    if (/^\s/.test(token)) return '';
    if (token === '{' || token === '[') {
      if (/^\s*[}\]]/.test(text.slice(at + 1, at + 200))) return token;
      depth++;
      return token + line();
    }
    if (token === '}' || token === ']') {
      if (/[{[]\s*$/.test(text.slice(Math.max(0, at - 200), at))) return token;
      depth--;
      return line() + token;
    }
    if (token === ',') return token + line();
    return token === ':' ? ': ' : token;
  });
}
