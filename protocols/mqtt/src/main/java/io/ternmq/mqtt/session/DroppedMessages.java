package io.ternmq.mqtt.session;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.limit.RateLimitedLog;
import org.jspecify.annotations.Nullable;

/** Counts and logs the messages that subscribers lose. Event loop only. */
final class DroppedMessages {
    /** Why messages are dropped. */
    enum Cause {
        OVERFLOW("too many are queued (see mqtt.session-messages-max)", LimitKind.MQTT_SESSION_MESSAGES),
        DELETED("retention or an administrator has deleted them", null),
        /** After the time that its client has asked for, which is no limit of the server. */
        SESSION_EXPIRED("its session has expired", null),
        SESSION_EXPIRED_AT_LIMIT(
                "its session has expired (see mqtt.session-expiry-max)", LimitKind.MQTT_SESSION_EXPIRY);

        private final String text;
        private final @Nullable LimitKind limit;

        Cause(String text, @Nullable LimitKind limit) {
            this.limit = limit;
            this.text = text;
        }
    }

    private final RateLimitedLog warnings;
    private final Limits limits;
    private long count;

    DroppedMessages(RateLimitedLog warnings, Limits limits) {
        this.limits = limits;
        this.warnings = warnings;
    }

    void report(String clientId, long dropped, Cause cause) {
        if (dropped > 0) {
            if (cause.limit != null) {
                limits.hit(cause.limit, clientId);
            }
            count += dropped;
            warnings.warn(
                    "dropped " + cause,
                    "Dropping messages for the MQTT client '" + clientId + "', " + dropped + " now: " + cause.text);
        }
    }

    /** Counts messages whose loss the connection logs. */
    void add(long dropped) {
        count += dropped;
    }

    long count() {
        return count;
    }
}
