/** The server's own state as typed, versioned records. Start at {@code StateType}. */
@NullMarked
package io.ternmq.protocol.state;

import org.jspecify.annotations.NullMarked;
