/** The subcommands of {@code tern outbox}, for the tables of an application's outbox. */
@NullMarked
package io.ternmq.cli.outbox;

import org.jspecify.annotations.NullMarked;
