package io.ternmq.mqtt.session;

import io.ternmq.admin.common.DiscardCounts;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.limit.RateLimitedLog;
import org.jspecify.annotations.Nullable;

/** Counts and logs the messages that subscribers do not get. Event loop only. */
final class DroppedMessages {
    /** Why messages are dropped. */
    enum Cause {
        OVERFLOW(
                DiscardReason.MQTT_QUEUE_FULL,
                "too many are queued (see mqtt.session-messages-max)",
                LimitKind.MQTT_SESSION_MESSAGES),
        DELETED(DiscardReason.MQTT_MESSAGE_DELETED, "retention or an administrator has deleted them", null),
        UNREADABLE(DiscardReason.UNREADABLE, "its queue is corrupt", null),
        NOT_AUTHORIZED(DiscardReason.MQTT_NOT_AUTHORIZED, "its user may no longer receive them", null),
        /** After the time that its client has asked for, which is no limit of the server. */
        SESSION_EXPIRED(DiscardReason.MQTT_SESSION_EXPIRED, "its session has expired", null),
        SESSION_EXPIRED_AT_LIMIT(
                DiscardReason.MQTT_SESSION_EXPIRED,
                "its session has expired (see mqtt.session-expiry-max)",
                LimitKind.MQTT_SESSION_EXPIRY),

        // The connection logs these.
        SLOW(DiscardReason.MQTT_SLOW_SUBSCRIBER, true),
        TOO_LARGE(DiscardReason.MQTT_TOO_LARGE, true),

        // A client or an administrator has asked for these.
        MESSAGE_EXPIRED(DiscardReason.MQTT_MESSAGE_EXPIRED, false),
        TOPIC_DELETED(DiscardReason.TOPIC_DELETED, false),
        SESSION_DELETED(DiscardReason.MQTT_SESSION_DELETED, false),
        DISCONNECTED(DiscardReason.MQTT_DISCONNECTED, false),

        /** Clients would mistake a message of another protocol's topic {@code $SYS} for the server's statistics. */
        RESERVED_TOPIC(DiscardReason.UNDELIVERABLE, false);

        private final DiscardReason reason;
        private final boolean isLoss;
        private final @Nullable String text;
        private final @Nullable LimitKind limit;

        Cause(DiscardReason reason, String text, @Nullable LimitKind limit) {
            this.reason = reason;
            this.isLoss = true;
            this.text = text;
            this.limit = limit;
        }

        Cause(DiscardReason reason, boolean isLoss) {
            this.reason = reason;
            this.isLoss = isLoss;
            this.text = null;
            this.limit = null;
        }

        /** @param expiryS the session's Session Expiry Interval */
        static Cause ofExpiry(long expiryS, SessionLimits limits) {
            return expiryS >= limits.expirySMax() ? SESSION_EXPIRED_AT_LIMIT : SESSION_EXPIRED;
        }
    }

    private final RateLimitedLog warnings;
    private final Limits limits;
    private final DiscardCounts discards;
    private long lostCount;

    DroppedMessages(RateLimitedLog warnings, Limits limits, DiscardCounts discards) {
        this.limits = limits;
        this.warnings = warnings;
        this.discards = discards;
    }

    /** Returns how many of the messages count as lost. Messages that were discarded on request do not. */
    long report(String clientId, long dropped, Cause cause) {
        if (dropped <= 0) {
            return 0;
        }
        discards.add(cause.reason, dropped);
        if (cause.limit != null) {
            limits.hit(cause.limit, clientId);
        }
        if (cause.text != null) {
            warnings.warn(
                    "dropped " + cause,
                    "Dropping messages for the MQTT client '" + clientId + "', " + dropped + " now: " + cause.text);
        }
        long lost = cause.isLoss ? dropped : 0;
        lostCount += lost;
        return lost;
    }

    long lostCount() {
        return lostCount;
    }
}
