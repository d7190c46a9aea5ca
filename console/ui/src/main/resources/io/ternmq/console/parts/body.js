// A message body as JSON, text or hex. It is always rendered as text, never as HTML.
import { defineComponent, h, ref } from '../lib/vue.js';
import { bytesOf, hex, indented } from '../core/message.js';
import { bytes, t } from '../core/text.js';
import { button, copy, segmented } from './basics.js';
import { say } from './dialog.js';

/** Longer bodies are truncated. */
export const SHOWN_BYTES_MAX = 64 * 1024;
const HEX_BYTES_MAX = 12 * 1024;

export function download(name, parts, type) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(parts, { type }));
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60000);
}

/** Base64 has three bytes in four characters. */
const beginning = (message) => bytesOf({ ...message, body: message.body.slice(0, (HEX_BYTES_MAX / 3) * 4) });

const FORMATS = { avro: 'Avro', protobuf: 'Protobuf', 'json-schema': 'JSON Schema' };

/** Names the schema of a decoded body or key, or says why it was not decoded. */
export const schemaOf = (decoded) => decoded && (decoded.problem
  ? t('Not decoded: {reason}', { reason: decoded.problem })
  : t('{format}, schema {id}', { format: FORMATS[decoded.format], id: String(decoded.schemaId) }));

/** The decoded body, indented unless it is truncated; null if there is none. */
function decodedText({ decodedBody }) {
  if (!decodedBody?.json) return null;
  const isCut = decodedBody.truncated || decodedBody.json.length > SHOWN_BYTES_MAX;
  return { isCut, text: isCut ? decodedBody.json.slice(0, SHOWN_BYTES_MAX) : indented(decodedBody.json) };
}

export const Body = defineComponent({
  props: { message: Object, loadAll: Function },
  setup(props) {
    const chosen = ref(null);

    async function save() {
      const whole = props.message.truncated ? await props.loadAll() : props.message;
      download(whole.id + (indented(whole.body.slice(0, SHOWN_BYTES_MAX)) ? '.json' : '.bin'), [bytesOf(whole)], 'application/octet-stream');
    }

    return () => {
      const { message } = props;
      const isCut = message.truncated || message.body.length > SHOWN_BYTES_MAX;
      const isText = message.encoding !== 'base64';
      const json = isText && !isCut ? indented(message.body) : null;
      const decoded = decodedText(message);
      const views = [decoded && ['decoded', t('Decoded')], json && ['json', 'JSON'], isText && ['text', t('Text')], ['hex', t('Hex')]].filter(Boolean);
      const view = views.some(([name]) => name === chosen.value) ? chosen.value : views[0][0];
      const text = view === 'decoded' ? decoded.text : view === 'json' ? json : view === 'text' ? message.body.slice(0, SHOWN_BYTES_MAX) : hex(beginning(message));
      return h('div', [
        h('div', { class: 'actions left' }, [
          segmented(t('Body format'), views, view, (value) => (chosen.value = value)),
          h('span', { class: 'muted', style: { alignSelf: 'center' } }, bytes(message.bodyBytes)),
          button(t('Copy'), async () => { await copy(text); say(t('Copied')); }, { isSmall: true }),
          button(t('Download'), save, { isSmall: true }),
        ]),
        message.decodedBody && h('p', { class: 'muted wrap', style: { marginTop: '10px' } }, schemaOf(message.decodedBody)),
        (view === 'decoded' ? decoded.isCut : isCut) && h('p', { class: 'muted' }, t('The body is truncated. Download it to see the rest.')),
        message.bodyBytes === 0 ? h('p', { class: 'muted' }, message.binary?.nullBody ? t('The value is null.') : t('The body is empty.'))
          : h('pre', { tabindex: 0, 'aria-label': t('Body'), style: { marginTop: '10px', whiteSpace: view === 'hex' ? 'pre' : undefined } }, text),
      ]);
    };
  },
});
