/** Parses and validates the argument values that several commands accept. */
@NullMarked
package io.ternmq.cli.argument;

import org.jspecify.annotations.NullMarked;
