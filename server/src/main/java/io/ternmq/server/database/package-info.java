/** The commands' access to a queue in a database. Start at {@link io.ternmq.server.database.DatabaseQueueAccess}. */
@NullMarked
package io.ternmq.server.database;

import org.jspecify.annotations.NullMarked;
