package io.ternmq.mqtt.session;

import io.ternmq.admin.WireName;
import java.util.List;

/**
 * A persisted session. The stored names are short, because there may be very many.
 *
 * @param expiryS the Session Expiry Interval in seconds
 * @param user the owner's identity, or a bare name from an earlier version; empty without a login
 * @param queue the topic that holds its message references
 */
@WireName("MqttSessionStore.Sess")
public record StoredSession(
        long expiryS,
        String user,
        String queue,
        @WireName("subs") List<SubscriptionOptions> subscriptions) {
    StoredSession with(List<SubscriptionOptions> others) {
        return new StoredSession(expiryS, user, queue, others);
    }
}
