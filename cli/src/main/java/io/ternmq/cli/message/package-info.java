/** The commands that send, consume and browse messages: {@code pub}, {@code sub} and {@code list}. */
@NullMarked
package io.ternmq.cli.message;

import org.jspecify.annotations.NullMarked;
