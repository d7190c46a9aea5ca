/** Gives a queue in a database what a server has around its queue: users, audit log, alerts, and messaging for HTTP. */
@NullMarked
package io.ternmq.web.database;

import org.jspecify.annotations.NullMarked;
