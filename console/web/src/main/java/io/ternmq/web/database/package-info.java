/** Adds a server's features to a queue in a database: users, audit log, alerts, and messaging over HTTP. */
@NullMarked
package io.ternmq.web.database;

import org.jspecify.annotations.NullMarked;
