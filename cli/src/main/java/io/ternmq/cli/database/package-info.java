/**
 * Gives the commands access to a queue that is stored in a database: access to its messages, and an implementation of
 * the admin interface. Start at {@link io.ternmq.cli.database.DatabaseAdmin}.
 */
@NullMarked
package io.ternmq.cli.database;

import org.jspecify.annotations.NullMarked;
