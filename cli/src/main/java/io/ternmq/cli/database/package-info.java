/** Gives the commands access to the messages of a queue in a database. Start at {@link io.ternmq.cli.database.DatabaseQueueAccess}. */
@NullMarked
package io.ternmq.cli.database;

import org.jspecify.annotations.NullMarked;
