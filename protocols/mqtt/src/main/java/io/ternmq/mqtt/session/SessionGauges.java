package io.ternmq.mqtt.session;

import io.ternmq.admin.problem.Limit.Use;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import java.util.Collection;
import java.util.List;
import java.util.function.ToLongFunction;

/** Measures the limits of sessions on their event loop, so that other threads can read the result. */
final class SessionGauges {
    private final Limits limits;
    private final SessionLimits sizes;

    SessionGauges(Limits limits, SessionLimits sizes) {
        this.limits = limits;
        this.sizes = sizes;
    }

    /** @param inMemory the sessions that are not paged out */
    void update(Collection<MqttSession> inMemory, long persistentCount, long retainedCount) {
        set(LimitKind.MQTT_SESSIONS, new Use(persistentCount, sizes.sessionsMax()));
        set(LimitKind.MQTT_RETAINED, new Use(retainedCount, sizes.retainedMax()));
        set(
                LimitKind.MQTT_SUBSCRIPTIONS,
                largest(inMemory, session -> session.subscribers().size(), sizes.subscriptionsMax()));
        if (sizes.messagesMax() != SessionLimits.UNLIMITED) {
            set(LimitKind.MQTT_SESSION_MESSAGES, largest(inMemory, SessionGauges::backlog, sizes.messagesMax()));
        }
    }

    private void set(LimitKind limit, Use use) {
        limits.get(limit).measure(() -> use);
    }

    private static long backlog(MqttSession session) {
        SessionQueue queue = session.queue();
        return queue == null ? 0 : queue.backlog();
    }

    private static Use largest(Collection<MqttSession> sessions, ToLongFunction<MqttSession> use, long max) {
        long most = 0;
        String clientId = null;
        for (MqttSession session : sessions) {
            long used = use.applyAsLong(session);
            if (used > most) {
                most = used;
                clientId = session.clientId();
            }
        }
        return new Use(most, max, clientId == null ? List.of() : List.of(clientId));
    }
}
