/** A queue in a database, for the commands: its messages, and its implementation of the admin interface. Start at
 * {@link io.ternmq.cli.database.DatabaseAdmin}. */
@NullMarked
package io.ternmq.cli.database;

import org.jspecify.annotations.NullMarked;
