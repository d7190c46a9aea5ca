package io.ternmq.http.messaging;

import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RawJson;
import io.ternmq.http.call.TimeText;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message that is to be sent.
 *
 * @param body a text; any JSON; or bytes in Base64, with encoding "base64"
 * @param encoding what the body is; when it is not given, a text is a text and anything else JSON
 * @param id its own; made when it is not given
 * @param key by which it is found; several with blanks between
 * @param tag by which consumers choose
 * @param properties more, by name
 * @param delay how long it waits, such as 90s
 * @param deliverAt when it is delivered
 * @param orderingKey in order with the others of this key
 * @param lane the version of a consumer that it is for
 */
record MessageBody(
        @Nullable RawJson body,
        BodyText.@Nullable Encoding encoding,
        @Nullable String id,
        @Nullable String key,
        @Nullable String tag,
        @Nullable Map<String, String> properties,
        @Nullable String delay,
        @Nullable Instant deliverAt,
        @Nullable String orderingKey,
        @Nullable String lane) {
    static final MessageBody EMPTY = new MessageBody(null, null, null, null, null, null, null, null, null, null);

    /** @return the message's bytes and properties; refuses what does not fit together */
    HttpMessage message() {
        return new HttpMessage(BodyText.bytes(body, encoding), propertiesMap());
    }

    private Map<String, String> propertiesMap() {
        Map<String, String> all = new LinkedHashMap<>();
        if (properties != null) {
            all.putAll(properties);
        }
        put(all, PropertyNames.UNIQUE_KEY, id);
        put(all, PropertyNames.KEYS, key);
        put(all, PropertyNames.TAGS, tag);
        put(all, PropertyNames.SHARDING_KEY, orderingKey);
        put(all, PropertyNames.LANE, lane);
        if (delay != null) {
            Duration wait = TimeText.duration(delay);
            if (wait == null) {
                throw new ProblemException(Problem.wrongValue("delay", delay, "a duration such as 90s or PT1M30S"));
            }
            all.put(PropertyNames.TIMER_DELAY_MS, Long.toString(wait.toMillis()));
        }
        if (deliverAt != null && delay != null) {
            throw new ProblemException(Problem.wrongValue("delay", delay, "none, as a delivery time is given"));
        }
        if (deliverAt != null) {
            all.put(PropertyNames.TIMER_DELIVER_MS, Long.toString(deliverAt.toEpochMilli()));
        }
        return all;
    }

    private static void put(Map<String, String> all, String name, @Nullable String value) {
        if (value != null) {
            all.put(name, value);
        }
    }
}
