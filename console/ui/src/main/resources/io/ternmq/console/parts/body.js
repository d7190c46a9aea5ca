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

const FORMATS = { avro: 'Avro', protobuf: 'Protobuf', 'json-schema': 'JSON Schema' };

/** Names the schema of a decoded body or key, or says why it was not decoded. */
export const schemaOf = (decoded) => decoded && (decoded.problem
  ? t('Not decoded: {reason}', { reason: decoded.problem })
  : t('{format}, schema {id}', { format: FORMATS[decoded.format], id: String(decoded.schemaId) }));

/** The body in each format that it has, as [name, label, text(), isCut]. A limit of Infinity gives all that was loaded. */
function viewsOf(message, charsMax, hexBytesMax) {
  const { body, decodedBody, truncated } = message;
  const isText = message.encoding !== 'base64';
  const isCut = truncated || body.length > charsMax;
  const json = isText && !isCut && indented(body);
  const isDecodedCut = decodedBody?.truncated || decodedBody?.json?.length > charsMax;
  return [
    decodedBody?.json && ['decoded', t('Decoded'), () => (isDecodedCut ? decodedBody.json.slice(0, charsMax) : indented(decodedBody.json)), isDecodedCut],
    json && ['json', 'JSON', () => json, false],
    isText && ['text', t('Text'), () => body.slice(0, charsMax), isCut],
    ['hex', t('Hex'), () => hex(bytesOf(message).subarray(0, hexBytesMax)), truncated || message.bodyBytes > hexBytesMax],
  ].filter(Boolean);
}

export const Body = defineComponent({
  props: { message: Object, loadAll: Function },
  setup(props) {
    const chosen = ref(null);

    const loadWhole = () => ((props.message.truncated || props.message.decodedBody?.truncated) && props.loadAll?.()) || props.message;

    async function save() {
      const whole = await loadWhole();
      download(whole.id + (indented(whole.body.slice(0, SHOWN_BYTES_MAX)) ? '.json' : '.bin'), [bytesOf(whole)], 'application/octet-stream');
    }

    async function copyWhole(view) {
      const [, , text, isCut] = viewsOf(await loadWhole(), Infinity, Infinity).find(([name]) => name === view) || [];
      if (text && !isCut) await copy(text());
      say(text && !isCut ? t('Copied') : t('The body cannot be copied in this format. Download it instead.'));
    }

    return () => {
      const { message } = props;
      const views = viewsOf(message, SHOWN_BYTES_MAX, HEX_BYTES_MAX);
      const isWhole = !message.truncated || Boolean(props.loadAll);
      const [view, , text, isCut] = views.find(([name]) => name === chosen.value) || views[0];
      return h('div', [
        h('div', { class: 'actions left' }, [
          segmented(t('Body format'), views, view, (value) => (chosen.value = value)),
          h('span', { class: 'muted', style: { alignSelf: 'center' } }, bytes(message.bodyBytes)),
          isWhole && button(t('Copy'), () => copyWhole(view), { isSmall: true }),
          isWhole && button(t('Download'), save, { isSmall: true }),
        ]),
        message.decodedBody && h('p', { class: 'muted wrap', style: { marginTop: '10px' } }, schemaOf(message.decodedBody)),
        isCut && h('p', { class: 'muted' }, isWhole ? t('The body is truncated. Copy or download it to see the rest.') : t('The body is truncated.')),
        message.bodyBytes === 0 ? h('p', { class: 'muted' }, message.binary?.nullBody ? t('The value is null.') : t('The body is empty.'))
          : h('pre', { tabindex: 0, 'aria-label': t('Body'), style: { marginTop: '10px', whiteSpace: view === 'hex' ? 'pre' : undefined } }, text()),
      ]);
    };
  },
});
