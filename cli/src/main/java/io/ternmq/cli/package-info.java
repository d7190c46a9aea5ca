/**
 * Dispatches the commands of {@code tern} that are clients of a server or a database. Each family of commands has a
 * subpackage. Results go to standard output (a table, or JSON with {@code --json}); progress and errors go to standard
 * error. Start at {@link io.ternmq.cli.ClientCommands}.
 */
@NullMarked
package io.ternmq.cli;

import org.jspecify.annotations.NullMarked;
