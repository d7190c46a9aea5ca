/** The subcommands of {@code tern topic}. */
@NullMarked
package io.ternmq.cli.topic;

import org.jspecify.annotations.NullMarked;
