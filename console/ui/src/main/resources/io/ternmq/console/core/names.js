// The names that the server and its tools use internally, which the console hides or describes.
import { t } from './text.js';

const isSystemGroup = (name) => /^(TERN_|CID_(ONS|RMQ_SYS))|^(TOOLS_CONSUMER|FILTERSRV_CONSUMER|SELF_TEST_C_GROUP|CLIENT_INNER_PRODUCER)$/.test(name);

/** Filters a list of groups, or of a topic's groups. */
export const withoutSystemGroups = (page) => ({ ...page, items: page.items.filter((one) => !isSystemGroup(one.name ?? one.group)) });

/** A group's retry and dead-letter topics are described by their purpose. */
export function topicLabel(name) {
  const [, kind, group] = /^%(RETRY|DLQ)%(.+)$/.exec(name) || [];
  if (!kind) return name;
  return kind === 'DLQ' ? t('Dead letters of {group}', { group }) : t('Retries of {group}', { group });
}
