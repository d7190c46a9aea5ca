/** The subcommands of {@code tern dlq}, for dead letters. */
@NullMarked
package io.ternmq.cli.dlq;

import org.jspecify.annotations.NullMarked;
