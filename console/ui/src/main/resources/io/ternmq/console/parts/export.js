// The export dialog. The server writes the file, as JSON Lines or CSV.
import { request, urlOf } from '../core/api.js';
import { t } from '../core/text.js';
import { ask } from './dialog.js';

/** @param where the API path of the export */
export function exportMessages(where, query) {
  ask({
    title: t('Export messages'),
    text: t('Exports all messages that match the current filters.'),
    fields: [
      { name: 'format', type: 'select', label: t('Format'), value: 'json-lines', options: [['json-lines', t('JSON Lines, for programs')], ['csv', t('CSV, for spreadsheets')]] },
      { name: 'max', type: 'number', label: t('Maximum number of messages'), hint: t('Leave empty for all'), value: '', min: 1 },
    ],
    action: t('Export'),
    async submit(values) {
      // The browser shows no error for a download, so the same request is tried first.
      await request('GET', where, { query: { ...query, ...values }, isProbe: true });
      const link = document.createElement('a');
      link.href = urlOf(where, { ...query, ...values });
      link.download = '';
      link.click();
    },
  });
}
