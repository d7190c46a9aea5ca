/** The commands' access to a queue in a database. Start at {@link io.ternmq.server.database.DatabaseQueue}. */
@NullMarked
package io.ternmq.server.database;

import org.jspecify.annotations.NullMarked;
