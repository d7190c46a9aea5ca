// Helpers for the body and properties of a message.
import { nameText, pairsFrom } from './editing.js';
import { t } from './text.js';

/** System properties; all others are user properties. */
const NOTED = new Set(`KEYS TAGS UNIQ_KEY WAIT DELAY RETRY_TOPIC REAL_TOPIC REAL_QID TRAN_MSG __transactionId__ TRANSACTION_CHECK_TIMES
  CHECK_IMMUNITY_TIME_IN_SECONDS PGROUP ORIGIN_MESSAGE_ID DLQ_ORIGIN_TOPIC DLQ_ORIGIN_MESSAGE_ID RECONSUME_TIME MAX_RECONSUME_TIMES
  MSG_REGION TRACE_ON CLUSTER INNER_NUM INNER_MULTI_DISPATCH __SHARDINGKEY TIMER_DELIVER_MS TIMER_DELAY_SEC TIMER_DELAY_MS TIMER_OUT_MS
  TIMER_DEL_UNIQKEY TIMER_ROLL_TIMES TIMER_ENQUEUE_MS TIMER_DEQUEUE_MS 1ST_POP_TIME REPLY_TO_CLIENT MSG_TYPE PUSH_REPLY_TIME POP_CK
  __PREPARED_BY __LANE _SYS_MSG_PRIORITY_ CORRELATION_ID TTL ARRIVE_TIME __BORNHOST TRACE_CONTEXT FAILURE FAILURE_MS BORN_HOST
  BORN_TIMESTAMP MIN_OFFSET MAX_OFFSET CONSUME_START_TIME __REDRIVEN_FROM __LITE_TOPIC __CRC32# POP_CK_OFFSET
  ORIGIN_GROUP TRAN_PREPARED_QUEUE_OFFSET INNER_BASE INNER_MULTI_QUEUE_OFFSET TIMER_ROLL_LABEL TIMER_DELAY_LEVEL`.split(/\s+/));

const isNoted = (name) => NOTED.has(name) || /^(__TERN_|TERN_|__RMQ\.)/.test(name);

/** The system properties that belong to a message rather than to one delivery, and have no field in the editor. */
const CARRIED = ['__LANE', '__LITE_TOPIC', '__TERN_BY_KEY', 'TRACE_CONTEXT'];

/** @param body the body of the copy */
export function carriedProperties({ properties }, body) {
  const names = body === '' ? [...CARRIED, '__TERN_EMPTY'] : CARRIED;
  return Object.fromEntries(names.filter((name) => name in properties).map((name) => [name, properties[name]]));
}

/** Returns [user properties, system properties], each as pairs. */
export function propertiesOf(message) {
  const all = Object.entries(message.properties);
  return [all.filter(([name]) => !isNoted(name)), all.filter(([name]) => isNoted(name))];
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
