/** What every command needs of its process: streams, arguments, signals, exit codes and tables. */
@NullMarked
package io.ternmq.cli.terminal;

import org.jspecify.annotations.NullMarked;
