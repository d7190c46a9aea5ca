/**
 * What the commands share: base classes, connection options, lookups and output formats. Start at
 * {@link QueueCommand}.
 */
@NullMarked
package io.ternmq.cli.command;

import org.jspecify.annotations.NullMarked;
