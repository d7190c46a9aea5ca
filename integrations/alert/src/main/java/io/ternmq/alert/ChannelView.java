package io.ternmq.alert;

import io.ternmq.alert.channel.Channel;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A channel and its delivery state.
 *
 * @param channel contains secrets, which must not be exposed
 * @param toldAt the time of the last notification since the server started; null if none
 * @param problem why the last notification failed; null if it succeeded
 */
public record ChannelView(
        Channel channel, @Nullable Instant toldAt, @Nullable String problem) {}
