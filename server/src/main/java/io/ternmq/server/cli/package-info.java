/** The {@code tern} program: its main class, and the commands that need the server's own code ({@code server},
 * {@code cluster}, {@code log}, {@code version}). The others are in {@link io.ternmq.cli}. Start at
 * {@link io.ternmq.server.cli.Main}. */
@NullMarked
package io.ternmq.server.cli;

import org.jspecify.annotations.NullMarked;
