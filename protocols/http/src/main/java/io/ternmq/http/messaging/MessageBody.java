package io.ternmq.http.messaging;

import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.text.DurationText;
import io.ternmq.http.call.BinaryFieldsJson;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RawJson;
import io.ternmq.node.messaging.Outgoing;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

record MessageBody(
        @Nullable RawJson body,
        BodyText.@Nullable Encoding encoding,
        @Nullable String id,
        @Nullable String key,
        @Nullable List<String> keys,
        @Nullable String tag,
        @Nullable Map<String, String> properties,
        @Nullable String delay,
        @Nullable Instant deliverAt,
        @Nullable String expireAfter,
        @Nullable Instant expireAt,
        @Nullable String orderingKey,
        @Nullable String lane,
        @Nullable Integer priority,
        @Nullable BinaryFieldsJson binary) {
    private static final Duration TIME_TO_LIVE_MAX = Duration.ofDays(3_653);

    static final MessageBody EMPTY =
            new MessageBody(null, null, null, null, null, null, null, null, null, null, null, null, null, null, null);

    /** Rejects an envelope without a body. It is probably the payload, which would be lost. */
    void requireBody() {
        boolean isMissing = body == null || (body.isNull() && encoding != BodyText.Encoding.JSON);
        if (isMissing && (binary == null || !Boolean.TRUE.equals(binary.nullBody()))) {
            throw ProblemException.invalid(
                    "body",
                    "missing",
                    "the message's body, or \"\" for an empty one; application/json describes a message");
        }
    }

    /** Converts this to a message; rejects conflicting properties. */
    Outgoing message(long nowMs, long waitMsMax) {
        byte[] bytes = BodyText.bytes(body, encoding);
        return new Outgoing(
                bytes,
                binary == null ? propertiesMap(nowMs, waitMsMax) : binary.addTo(propertiesMap(nowMs, waitMsMax), bytes),
                0,
                nowMs);
    }

    private Map<String, String> propertiesMap(long nowMs, long waitMsMax) {
        Map<String, String> all = new LinkedHashMap<>();
        if (properties != null) {
            all.putAll(properties);
        }
        put(all, PropertyNames.UNIQUE_KEY, id);
        put(all, PropertyNames.KEYS, MessageKeys.stored(key, keys));
        put(all, PropertyNames.TAGS, tag);
        put(all, PropertyNames.SHARDING_KEY, orderingKey);
        put(all, PropertyNames.LANE, lane);
        if (priority != null) {
            if (priority < 0) {
                throw ProblemException.invalid("priority", priority.toString(), "0 or more");
            }
            all.put(PropertyNames.PRIORITY, priority.toString());
        }
        if (delay != null) {
            Duration wait = DurationText.require("delay", delay, "a duration such as 90s or PT1M30S");
            all.put(PropertyNames.TIMER_DELAY_MS, Long.toString(wait.toMillis()));
        }
        if (deliverAt != null && delay != null) {
            throw ProblemException.invalid("delay", delay, "none, as a delivery time is given");
        }
        if (deliverAt != null) {
            all.put(PropertyNames.TIMER_DELIVER_MS, Long.toString(deliverAt.toEpochMilli()));
        }
        putExpiry(all, nowMs, waitMsMax);
        return all;
    }

    /** A time to live counts from the delivery time, which the properties must already have. */
    private void putExpiry(Map<String, String> all, long nowMs, long waitMsMax) {
        if (expireAt != null && expireAfter != null) {
            throw ProblemException.invalid("expireAfter", expireAfter, "none, as an expiry time is given");
        }
        if (expireAt != null) {
            all.put(PropertyNames.EXPIRES_AT_MS, Long.toString(Math.max(0, expireAt.toEpochMilli())));
        } else if (expireAfter != null) {
            String expected = "a duration of 1ms to " + TIME_TO_LIVE_MAX.toDays() + "d, such as 90s";
            Duration timeToLive = DurationText.require("expireAfter", expireAfter, expected);
            if (timeToLive.compareTo(Duration.ofMillis(1)) < 0 || timeToLive.compareTo(TIME_TO_LIVE_MAX) > 0) {
                throw ProblemException.invalid("expireAfter", expireAfter, expected);
            }
            long dueMs = Math.max(
                    nowMs + MessageProperties.number(all.get(PropertyNames.TIMER_DELAY_MS), 0),
                    MessageProperties.number(all.get(PropertyNames.TIMER_DELIVER_MS), 0));
            all.put(
                    PropertyNames.EXPIRES_AT_MS,
                    Long.toString(MessageExpiry.startMs(dueMs, nowMs, waitMsMax) + timeToLive.toMillis()));
        }
    }

    private static void put(Map<String, String> all, String name, @Nullable String value) {
        if (value != null) {
            all.put(name, value);
        }
    }
}
