package io.ternmq.mqtt.connection;

import io.ternmq.mqtt.session.MqttSession;
import io.ternmq.protocol.access.QuotaPause;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.access.UserQuota;

/** Slows one connection down to the rates of its user. Event loop only. */
final class ConnectionQuota {
    private final QuotaPause sends;
    private final QuotaPause deliveries;

    /** Whether the next PUBLISH has had its pause, and need not wait for the user's other connections again. */
    private boolean hasWaited;

    /** @param resumeReading called when the next PUBLISH may be handled */
    ConnectionQuota(MqttConnection client, Quotas quotas, Runnable resumeReading) {
        this.sends =
                new QuotaPause(() -> client.isOpen() ? quotas.sendWaitMs(client.principal()) : 0, client::later, () -> {
                    hasWaited = true;
                    resumeReading.run();
                });
        this.deliveries = new QuotaPause(
                () -> client.isOpen() ? quotas.deliveryWaitMs(client.principal()) : 0, client::later, () -> {
                    MqttSession session = client.session();
                    if (session != null) {
                        session.pump();
                    }
                });
    }

    /** Returns whether the next PUBLISH may be handled now. It waits beforehand, so that reconnecting gains nothing. */
    boolean admitsPublish() {
        if (hasWaited) {
            hasWaited = false;
            return true;
        }
        return !sends.isActive() && sends.begin() == 0;
    }

    QuotaPause sendPause() {
        return sends;
    }

    void onDelivered(UserQuota quota, int bytes) {
        quota.onDelivered(bytes);
        var _ = deliveries.begin();
    }

    boolean holdsDeliveries() {
        return deliveries.isActive();
    }
}
