// The export dialog. The server writes the file, as JSON Lines or CSV.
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
      const known = Object.entries({ ...query, ...values }).filter(([, value]) => value !== undefined && value !== '');
      const link = document.createElement('a');
      link.href = 'api/v1/' + where + '?' + new URLSearchParams(known);
      link.download = '';
      link.click();
    },
  });
}
