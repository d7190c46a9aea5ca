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
