// The dialog that sends a new message or resends an existing one.
import { post, path } from '../core/api.js';
import { propertiesOf } from '../core/message.js';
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
  ask({
    title: message ? t('Resend to {topic}', { topic }) : t('Send to {topic}', { topic }),
    isWide: true,
    fields: [
      ...messageFields(message),
      { name: 'deliverAt', type: 'datetime-local', step: 1, label: t('Deliver at'), hint: t('Leave empty to deliver now') },
    ],
    action: t('Send'),
    async submit(values) {
      const receipt = await post(path`topics/${topic}/messages`, {
        body: values.body,
        encoding: message && message.encoding === 'base64' ? 'base64' : 'text',
        ...keysFrom(values.key, message),
        tag: values.tag || undefined,
        properties: propertiesFrom(values.properties),
        deliverAt: values.deliverAt ? new Date(values.deliverAt).toISOString() : undefined,
      });
      say(receipt.handle ? t('Scheduled for delivery') : t('Stored in partition {partition} at offset {offset}', placeOf(receipt)));
    },
  });
}
