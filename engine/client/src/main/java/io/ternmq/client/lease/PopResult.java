package io.ternmq.client.lease;

import io.ternmq.engine.LeasedMessage;
import io.ternmq.protocol.remoting.RankedQueue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A broker's response to a POP request.
 *
 * @param ranking the queues to poll instead; null if the broker has leased its own messages, if any
 */
record PopResult(List<LeasedMessage> messages, @Nullable List<RankedQueue> ranking) {}
