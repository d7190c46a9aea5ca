/**
 * The {@code tern} command line, with one small class per command. All commands except {@code server} and
 * {@code log dump} are network clients. Results go to standard output (a table, or JSON with {@code --json}); progress
 * and errors go to standard error. Start at {@link io.ternmq.server.cli.Main}.
 */
@NullMarked
package io.ternmq.server.cli;

import org.jspecify.annotations.NullMarked;
