// The signed-in user. Pages use it to hide what the server would reject; the server enforces the permissions.
import { shallowRef } from '../lib/vue.js';

const ROLES = ['application', 'reader', 'operator', 'admin'];

/** The response of /login; null until it is loaded. */
export const session = shallowRef(null);

export const hasRole = (role) => ROLES.indexOf(session.value?.role) >= ROLES.indexOf(role);

/** Whether the queue has an optional feature. A server has all; a queue in a database lacks some. */
export const has = (capability) => session.value?.capabilities?.includes(capability) ?? true;

const matches = (pattern, name) => (pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern);

/** Whether the user has a right on the topic or group with this name or, without a name, on any. */
export function may(right, kind, name) {
  return hasRole('operator') || (session.value?.grants || []).some((grant) =>
    grant.kind === kind && grant.rights.includes(right) && (name === undefined || matches(grant.pattern, name)));
}

/** Whether the user's role or grants show the topic or group with this name. */
export const sees = (kind, name) => hasRole('reader') || (session.value?.grants || []).some((grant) => grant.kind === kind && matches(grant.pattern, name));

/** Whether the user's role or grants show any topic or group. */
export const seesAny = () => hasRole('reader') || (session.value?.grants || []).some(({ kind }) => kind === 'topic' || kind === 'group');

/** Whether the user may retry, redrive and purge the dead letters of this group or, without a name, of any. */
export const mayRepair = (group) => may('manage', 'group', group) && (hasRole('reader') || may('receive', 'group', group));

/** Whether the user may change the delayed messages, transactions and schedules of this topic or, without a name, of any. */
export const mayControl = (topic) => may('manage', 'topic', topic) && may('send', 'topic', topic);
