// The last backup, and the backups that the server writes itself.
import { defineComponent, h } from '../lib/vue.js';
import { get, post } from '../core/api.js';
import { useLoaded } from '../core/load.js';
import { hasRole } from '../core/session.js';
import { bytes, exactDuration, fullTime, number, t } from '../core/text.js';
import { button, card, clock, empty, facts, head, mono, problemBox, progress, tag } from '../parts/basics.js';
import { act, ask } from '../parts/dialog.js';
import { table } from '../parts/table.js';

export const Backups = defineComponent(() => {
  const status = useLoaded(() => 0, (signal) => get('backups/status', {}, signal), { every: 1000 });
  // Older backups are deleted after the new one is complete, so the list is also loaded when the run has ended.
  const list = useLoaded(() => status.data && [status.data.last?.id, Boolean(status.data.running)], (signal) => (status.data ? get('backups', {}, signal) : null), { every: 60000 });

  return () => {
    const { destination, intervalSeconds, keep, history, running, failure } = status.data || {};
    const listed = list.data?.items ?? [];
    const last = status.data?.last ?? listed.find((one) => one.history === history && !one.damaged);
    return [
      head(t('Backups'), null, destination && hasRole('admin') ? [
        running ? button(t('Stop'), act(() => post('backups/stop').then(() => t('Stopping…')))) : button(t('Back up now'), () => start(destination)),
      ] : null),
      problemBox(status.problem, status.reload),
      status.data && card(t('Status'), failure ? tag(t('failed'), 'bad') : null, h('div', { class: 'pad' }, [
        facts([
          [t('Last backup'), last ? [fullTime(last.time), ' · ', mono(last.destination)]
            : listed.length > 0 ? t('None of this server’s present data. Those below are damaged, or of another backup history.') : t('none')],
          [t('Problem'), failure],
          [t('Destination of the server'), destination ? mono(destination) : t('none')],
          [t('Time between backups'), intervalSeconds > 0 && exactDuration(intervalSeconds)],
          [t('Backups to keep'), destination && keep > 0 && number(keep)],
          [t('Encryption key'), last?.needsKey && t('This backup lacks access.key. Keep a copy of that file in another place.')],
        ]),
        running && progress((running.shard - 1 + running.copiedBytes / (running.totalBytes || 1)) / running.shards, t('running')),
      ])),
      // A backup to another destination is not listed here, and an empty list beside it would deny it.
      (destination || !last) && h('div', { style: { marginTop: '16px' } }, card(null, null, ...table(t('Backups'), [
        { title: t('Backup'), class: 'keep', cell: (one) => [mono(one.id), ' ', one.corrupt && tag(t('Log corruption'), 'bad'), one.damaged && tag(t('Damaged files'), 'bad')] },
        { title: t('Backup history'), class: 'keep', cell: (one) => mono(one.history || '') },
        { title: t('Restores from'), class: 'keep', cell: (one) => clock(one.earliest) },
        { title: t('Restores until'), class: 'keep', cell: (one) => clock(one.time) },
        { title: t('Size'), num: true, cell: (one) => bytes(one.bytes) },
        { title: t('New data'), num: true, cell: (one) => bytes(one.copiedBytes) },
      ], list, {
        key: (one) => one.id,
        none: last ? empty(t('The server’s destination is empty')) : empty(t('The server has written no backup'), advice(status.data)),
      }))),
    ];
  };
});

function advice(status) {
  if (!status?.destination) return t('Set backup.destination and backup.interval, or run tern backup DEST on any machine.');
  return status.intervalSeconds > 0 ? null : t('Back up now, or set backup.interval.');
}

function start(destination) {
  ask({
    title: t('Back up now'),
    text: t('The server writes a backup to {destination}, and then deletes those beyond the number to keep.', { destination }),
    action: t('Back up'),
    async submit() {
      await post('backups');
    },
  });
}
