package io.ternmq.mqtt.legacy;

import io.ternmq.mqtt.session.MoreSubscriptions;
import io.ternmq.mqtt.session.StoredSession;
import io.ternmq.protocol.legacy.TextForm;
import java.util.List;

/** {@code EXPIRY_S QUEUE USER}, followed by the {@link SubscriptionsText}. */
public final class SessionText implements TextForm<StoredSession> {
    @Override
    public String format(StoredSession value) {
        return value.expiryS() + " " + value.queue() + " " + value.user()
                + new SubscriptionsText().format(new MoreSubscriptions(value.subscriptions()));
    }

    @Override
    public StoredSession parse(List<String> names, String text) {
        String[] head = text.split("\n", 2)[0].split(" ", 3);
        return new StoredSession(
                Long.parseLong(head[0]),
                head[2],
                head[1],
                new SubscriptionsText().parse(names, text).subscriptions());
    }
}
