// Every page: where it is, what it is called, what shows it.
import { Alerts } from './alerts.js';
import { Changes } from './changes.js';
import { Clients } from './clients.js';
import { DeadLetters } from './dead-letters.js';
import { Find } from './find.js';
import { Group } from './group.js';
import { Groups } from './groups.js';
import { Message } from './message.js';
import { Overview } from './overview.js';
import { Schedules } from './schedules.js';
import { Settings } from './settings.js';
import { Timed } from './timed.js';
import { Topic } from './topic.js';
import { Topics } from './topics.js';
import { Transactions } from './transactions.js';
import { Users } from './users.js';

/** Those that lead to one thing of a list have the list's place in the menu. */
export const pages = [
  { title: 'Overview', path: [], show: Overview },
  { title: 'Topics', path: ['topics'] },
  { title: 'Groups', path: ['groups'] },
  { title: 'Dead letters', path: ['dead-letters'], show: DeadLetters, count: (stats) => stats.deadLetters, isBad: true },
  { title: 'Timed', path: ['timed'], show: Timed, isApart: true, count: (stats) => stats.timedMessages },
  { title: 'Schedules', path: ['schedules'], show: Schedules },
  { title: 'Transactions', path: ['transactions'], show: Transactions, count: (stats) => stats.undecidedTransactions },
  { title: 'Clients', path: ['clients'], show: Clients, isApart: true },
  { title: 'Alerts', path: ['alerts'], show: Alerts, count: (stats) => stats.alerts, isBad: true },
  { title: 'Who did what', path: ['changes'], show: Changes },
  { title: 'Users', path: ['users'], show: Users },
  { title: 'Settings', path: ['settings'], show: Settings },
  { title: 'Search', path: ['find'], show: Find, isListed: false },
];

const deeper = {
  topics: [Topics, Topic, Message],
  groups: [Groups, Group],
};

export function pageOf(parts) {
  return pages.find((page) => page.path[0] === parts[0]) || pages[0];
}

/** What shows the address: a list, one thing of it, or a part of that. */
export function shown(parts) {
  const page = pageOf(parts);
  const levels = deeper[page.path[0]];
  return levels ? levels[Math.min(parts.length, levels.length) - 1] : page.show;
}
