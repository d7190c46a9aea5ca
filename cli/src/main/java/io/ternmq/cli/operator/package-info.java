/**
 * The commands that monitor, configure, upgrade and migrate a server or a database queue. Start at
 * {@link OperatorCommandFactory}.
 */
@NullMarked
package io.ternmq.cli.operator;

import org.jspecify.annotations.NullMarked;
