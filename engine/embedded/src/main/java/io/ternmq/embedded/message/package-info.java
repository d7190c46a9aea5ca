/** Converts API messages to and from log records. */
@NullMarked
package io.ternmq.embedded.message;

import org.jspecify.annotations.NullMarked;
