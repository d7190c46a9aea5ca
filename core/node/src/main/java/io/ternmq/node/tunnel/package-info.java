/** Carries a client's bytes from the node that accepted it to the node that serves MQTT. Start at {@link Tunnel}. */
@NullMarked
package io.ternmq.node.tunnel;

import org.jspecify.annotations.NullMarked;
