/** The subcommands of {@code tern group}, for consumer groups. */
@NullMarked
package io.ternmq.cli.group;

import org.jspecify.annotations.NullMarked;
