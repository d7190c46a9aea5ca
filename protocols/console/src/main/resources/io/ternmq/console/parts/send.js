// The dialog that sends a new message or resends an existing one.
import { post, path } from '../core/api.js';
import { base64Of, headerLines, headersFrom, keyOf, propertiesOf } from '../core/message.js';
import { placeOf } from '../core/partition.js';
import { t } from '../core/text.js';
import { ask, say } from './dialog.js';

const asLines = (pairs) => pairs.map(([name, value]) => name + '=' + value).join('\n');

export function propertiesFrom(lines) {
  return Object.fromEntries(lines.split('\n').filter((line) => line.trim()).map((line) => {
    const at = line.indexOf('=');
    return at < 0 ? [line.trim(), ''] : [line.slice(0, at).trim(), line.slice(at + 1)];
  }));
}

/** What was typed is one key, even with spaces. An unchanged field keeps the keys that the message has. */
export function keysFrom(text, message) {
  if (message && message.key === text) return { key: message.key, keys: message.keys };
  return text.trim() ? { keys: [text] } : {};
}

/** The form fields of a message, prefilled if one is given. */
export function messageFields(message) {
  const isBytes = message && message.encoding === 'base64';
  return [
    { name: 'body', type: 'textarea', label: isBytes ? t('Body (Base64)') : t('Body'), value: message ? message.body : '' },
    { name: 'key', label: t('Key'), value: message && message.key, placeholder: '42' },
    { name: 'tag', label: t('Tag'), value: message && message.tag, placeholder: 'paid' },
    { name: 'properties', type: 'textarea', rows: 3, label: t('Properties'), placeholder: 'region=north', hint: t('One name=value per line'), value: message ? asLines(propertiesOf(message)[0]) : '' },
  ];
}

/** @param message the message to resend; none for a new one */
export function sendTo(topic, message) {
  const isHex = Boolean(message) && keyOf(message) !== message.key;
  const headers = message?.binary?.headers ?? [];
  const lines = headerLines(headers);
  // The headers include the properties.
  const [body, key, ...others] = messageFields(message && { ...message, key: keyOf(message), properties: message.binary ? {} : message.properties });
  ask({
    title: message ? t('Resend to {topic}', { topic }) : t('Send to {topic}', { topic }),
    isWide: true,
    fields: [
      { ...body, isShown: (values) => !values.isNull },
      { name: 'isNull', type: 'checkbox', label: t('Null body'), value: Boolean(message?.binary?.nullBody) },
      key,
      { name: 'isHex', type: 'checkbox', label: t('The key is in hexadecimal'), value: isHex },
      ...others,
      { name: 'headers', type: 'textarea', rows: 2, label: t('Headers'), hint: t('One per line: name=text, name=0x00ff, or only the name for null'), value: lines },
      { name: 'deliverAt', type: 'datetime-local', step: 1, label: t('Deliver at'), hint: t('Leave empty to deliver now') },
    ],
    action: t('Send'),
    async submit(values) {
      const receipt = await post(path`topics/${topic}/messages`, {
        body: values.isNull ? '' : values.body,
        encoding: message && message.encoding === 'base64' ? 'base64' : 'text',
        ...(values.isHex ? {} : keysFrom(values.key, message)),
        binary: {
          key: values.isHex && values.key ? base64Of(values.key) : undefined,
          nullBody: values.isNull,
          headers: values.headers === lines ? headers : headersFrom(values.headers),
        },
        tag: values.tag || undefined,
        properties: propertiesFrom(values.properties),
        deliverAt: values.deliverAt ? new Date(values.deliverAt).toISOString() : undefined,
      });
      say(receipt.handle ? t('Scheduled for delivery') : t('Stored in partition {partition} at offset {offset}', placeOf(receipt)));
    },
  });
}
