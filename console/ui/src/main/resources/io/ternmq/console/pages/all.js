// The pages, with their paths, titles and components.
import { h } from '../lib/vue.js';
import { has, hasRole, session } from '../core/session.js';
import { phrase } from '../core/text.js';
import { Alerts } from './alerts.js';
import { Audit } from './audit.js';
import { Backups } from './backups.js';
import { Clients } from './clients.js';
import { Cluster } from './cluster.js';
import { DeadLetters } from './dead-letters.js';
import { Find } from './find.js';
import { Group } from './group.js';
import { Groups } from './groups.js';
import { Message } from './message.js';
import { Mqtt } from './mqtt.js';
import { Overview } from './overview.js';
import { Schedules } from './schedules.js';
import { Settings } from './settings.js';
import { Timed } from './timed.js';
import { Topic } from './topic.js';
import { Topics } from './topics.js';
import { Transactions } from './transactions.js';
import { Account, Users } from './users.js';

/** `role` is the minimum role, by default reader; `needs` is a capability; `counted` labels the count. A detail page shares the menu entry of its list. */
const pages = [
  { title: phrase('Overview'), path: [], role: 'application', show: () => h(Overview, { pages: allowedPages().map((page) => page.path[0]) }) },
  { title: phrase('Topics'), path: ['topics'], role: 'application' },
  { title: phrase('Groups'), path: ['groups'], role: 'application' },
  { title: phrase('Dead letters'), path: ['dead-letters'], role: 'application', show: DeadLetters, counted: phrase('{n} unresolved'), count: (stats) => stats.deadLettersLeft, isBad: true },
  { title: phrase('Delayed messages'), path: ['timed'], role: 'application', needs: 'timers', show: Timed, isApart: true, counted: phrase('{n} message{n:s} scheduled'), count: (stats) => stats.timedMessages },
  { title: phrase('Schedules'), path: ['schedules'], role: 'application', needs: 'schedules', show: Schedules },
  { title: phrase('Transactions'), path: ['transactions'], role: 'application', needs: 'transactions', show: Transactions, counted: phrase('{n} pending'), count: (stats) => stats.undecidedTransactions },
  { title: phrase('Clients'), path: ['clients'], role: 'application', needs: 'members', show: Clients, isApart: true },
  { title: phrase('MQTT'), path: ['mqtt'], needs: 'mqtt', show: Mqtt },
  { title: phrase('Cluster'), path: ['cluster'], needs: 'cluster', show: Cluster },
  { title: phrase('Alerts'), path: ['alerts'], needs: 'alerts', show: Alerts, counted: phrase('{n} firing'), count: (stats) => stats.alerts, isBad: true },
  { title: phrase('Backups'), path: ['backups'], needs: 'backups', show: Backups },
  { title: phrase('Audit log'), path: ['changes'], needs: 'audit', show: Audit },
  { title: phrase('Users'), path: ['users'], role: 'admin', needs: 'accounts', show: Users },
  { title: phrase('My account'), path: ['account'], role: 'application', show: Account, isFor: () => session.value.hasUsers },
  { title: phrase('Settings'), path: ['settings'], show: Settings },
  { title: phrase('Search'), path: ['find'], role: 'application', show: Find, isListed: false },
];

const deeper = {
  topics: [Topics, Topic, Message],
  groups: [Groups, Group],
};

/** The pages that the user's role allows and the queue supports. */
export const allowedPages = () => pages.filter((page) => hasRole(page.role || 'reader') && (!page.needs || has(page.needs))
  && (!page.isFor || page.isFor()));

export function pageOf(parts) {
  const allowed = allowedPages();
  return allowed.find((page) => page.path[0] === parts[0]) || allowed[0];
}

/** The component for a route: a list or one of its detail pages. */
export function shown(parts) {
  const page = pageOf(parts);
  const levels = deeper[page.path[0]];
  if (!levels) return page.show;
  return levels[page.path[0] === parts[0] ? Math.min(parts.length, levels.length) - 1 : 0];
}
