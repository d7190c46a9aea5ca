/** Small values and leases that the processes of a queue share. Start at {@link io.ternmq.jdbc.state.SharedState}. */
@NullMarked
package io.ternmq.jdbc.state;

import org.jspecify.annotations.NullMarked;
