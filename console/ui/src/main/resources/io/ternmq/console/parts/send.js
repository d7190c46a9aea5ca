// The dialog that sends a new message or resends an existing one.
import { get, path, post } from '../core/api.js';
import { propertiesFrom, propertyLines } from '../core/editing.js';
import { base64Of, carriedProperties, editedKey, headerLines, headersFrom, propertiesOf } from '../core/message.js';
import { placeOf } from '../core/partition.js';
import { t } from '../core/text.js';
import { ask, say } from './dialog.js';

/** What was typed is one key, even with spaces, unless the message has several. An unchanged field keeps its keys. */
export function keysFrom(text, message) {
  if (message && message.key === text) return { key: message.key, keys: message.keys };
  if (!text.trim()) return {};
  return { keys: message?.keys?.length > 1 ? text.trim().split(/ +/) : [text] };
}

/** The form fields of a message, prefilled if one is given. @param properties those to edit, as pairs */
export function messageFields(message, properties = message ? propertiesOf(message)[0] : []) {
  const isBytes = message && message.encoding === 'base64';
  return [
    { name: 'body', type: 'textarea', label: isBytes ? t('Body (Base64)') : t('Body'), value: message ? message.body : '' },
    { name: 'key', label: t('Key'), value: message && message.key, placeholder: '42' },
    { name: 'tag', label: t('Tag'), value: message && message.tag, placeholder: 'paid' },
    { name: 'properties', type: 'textarea', rows: 3, label: t('Properties'), placeholder: 'region=north', hint: t('One name=value per line. Text in double quotes is read as a JSON string.'), value: propertyLines(properties) },
  ];
}

const newId = () => [...crypto.getRandomValues(new Uint8Array(17))].map((byte) => byte.toString(16).padStart(2, '0')).join('').toUpperCase();

/** Returns a function that sends. After a lost response, it stores the same message only if the first attempt has not. */
function sender(topic) {
  const where = path`topics/${topic}/messages`;
  let last = {};
  return async (message) => {
    await get(path`topics/${topic}`); // a send would create a topic that was deleted meanwhile
    const json = JSON.stringify(message);
    if (json !== last.json) last = { json, id: newId() };
    const stored = last.isUnknown && await get(where + '/' + last.id).catch((failure) => {
      if (failure.status === 404) return null;
      if (failure.status === 0) throw failure;
      last.isUnknown = false;
      throw new Error(t('The last attempt may have stored the message. If you send it again, it may be stored twice.'));
    });
    return stored || post(where, { ...message, id: last.id }, { 'request-id': message.deliverAt && last.id }).catch((failure) => {
      last.isUnknown ||= failure.status === 0 || failure.status >= 500;
      throw failure;
    });
  };
}

/** @param message the message to resend; none for a new one */
export function sendTo(topic, message) {
  const isHex = Boolean(message) && editedKey(message) !== message.key;
  const headers = message?.binary?.headers ?? [];
  const send = sender(topic);
  // The headers include the properties.
  const [body, key, ...others] = messageFields(message && { ...message, key: editedKey(message) }, message?.binary && []);
  ask({
    title: message ? t('Resend to {topic}', { topic }) : t('Send to {topic}', { topic }),
    isWide: true,
    fields: [
      { ...body, isShown: (values) => !values.isNull },
      { name: 'isNull', type: 'checkbox', label: t('Null body'), value: Boolean(message?.binary?.nullBody) },
      key,
      { name: 'isHex', type: 'checkbox', label: t('The key is in hexadecimal'), value: isHex },
      { name: 'orderingKey', label: t('Ordering key'), value: message?.properties.__SHARDINGKEY },
      { name: 'priority', type: 'number', min: 0, label: t('Priority'), value: message?.properties._SYS_MSG_PRIORITY_ },
      ...others,
      { name: 'headers', type: 'textarea', rows: 2, label: t('Headers'), hint: t('One per line: name=text, name=0x00ff, or only the name for null'), value: headerLines(headers) },
      { name: 'deliverAt', type: 'datetime-local', step: 1, isFuture: true, label: t('Deliver at'), hint: t('Leave empty to deliver now') },
    ],
    action: t('Send'),
    async submit(values, edited) {
      const keepsKey = message && !('key' in edited) && !('isHex' in edited);
      const text = values.isNull ? '' : values.body;
      const receipt = await send({
        body: text,
        encoding: message && message.encoding === 'base64' ? 'base64' : 'text',
        ...(keepsKey ? { key: message.key, keys: message.keys } : !values.isHex && keysFrom(values.key, message)),
        binary: {
          key: keepsKey ? message.binary?.key : (values.isHex && base64Of(values.key)) || undefined,
          nullBody: values.isNull,
          headers: 'headers' in edited ? headersFrom(values.headers) : headers,
        },
        tag: values.tag || undefined,
        orderingKey: values.orderingKey || undefined,
        priority: values.priority === '' ? undefined : Number(values.priority),
        properties: { ...(message && carriedProperties(message, values.isNull ? null : text)), ...propertiesFrom(values.properties) },
        deliverAt: values.deliverAt ? new Date(values.deliverAt).toISOString() : undefined,
      });
      say(receipt.offset === undefined ? t('Scheduled for delivery') : t('Stored in partition {partition} at offset {offset}', placeOf(receipt)));
    },
  });
}
