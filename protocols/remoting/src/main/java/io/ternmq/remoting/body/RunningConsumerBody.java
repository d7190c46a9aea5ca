package io.ternmq.remoting.body;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ternmq.protocol.member.TopicSubscription;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Parses the subscriptions from a consumer's running info. */
public final class RunningConsumerBody {
    private static final String SUBSCRIPTIONS = "subscriptionSet";

    private RunningConsumerBody() {}

    /** Returns the consumer's current subscriptions, or an empty list if it reports none. */
    public static List<TopicSubscription> subscriptionsOf(ByteBuf body) {
        String set = NonStandardJson.extract(body.toString(StandardCharsets.UTF_8), SUBSCRIPTIONS);
        List<TopicSubscription> subscriptions = new ArrayList<>();
        if (set != null) {
            String object = "{\"" + SUBSCRIPTIONS + "\":" + set + "}";
            JsonStreams.readObject(
                    Unpooled.copiedBuffer(object, StandardCharsets.UTF_8),
                    (field, value) ->
                            subscriptions.addAll(JsonStreams.readArray(value, new SubscriptionJson.Reader())));
        }
        return subscriptions;
    }
}
