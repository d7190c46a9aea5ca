package io.ternmq.engine;

import io.ternmq.Partition;
import io.ternmq.admin.MessageKeys;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A message as read from an engine.
 *
 * @param partition for a retry, the original partition
 * @param body uncompressed
 * @param headers the standard headers set by the sender
 * @param properties the user properties, without system properties
 * @param attempt the group's delivery attempt, starting at 1
 * @param sentAt the creation time, by the sender's clock
 * @param origin engine-specific data needed to reply or send the message back
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record StoredMessage(
        Partition partition,
        long offset,
        String id,
        byte[] body,
        SenderHeaders headers,
        Map<String, String> properties,
        int attempt,
        Instant sentAt,
        Instant storedAt,
        Object origin) {

    private static final int KEYS_SHOWN = 100;
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    /** The standard headers set by the sender. */
    public record SenderHeaders(
            List<String> keys,
            Optional<String> tag,
            Optional<String> orderingGroup,
            Optional<String> lane,
            int priority) {

        /** Reads the headers from properties under their wire names. */
        public static SenderHeaders of(Map<String, String> properties) {
            return new SenderHeaders(
                    MessageKeys.split(properties.get(PropertyNames.KEYS)),
                    Optional.ofNullable(properties.get(PropertyNames.TAGS)),
                    Optional.ofNullable(properties.get(PropertyNames.SHARDING_KEY)),
                    Optional.ofNullable(properties.get(PropertyNames.LANE)),
                    parsePriority(properties.get(PropertyNames.PRIORITY)));
        }

        private static int parsePriority(@Nullable String text) {
            try {
                return text == null ? 0 : Math.max(0, Integer.parseInt(text));
            } catch (NumberFormatException notANumber) {
                return 0;
            }
        }
    }

    /** Returns the id, topic and keys for logging, always on one line. */
    @Override
    public String toString() {
        String keys = headers.keys().isEmpty() ? "" : ", keys " + headers.keys();
        String shown = keys.length() > KEYS_SHOWN ? keys.substring(0, KEYS_SHOWN) + "…" : keys;
        return id + " of '" + partition.topic() + "'" + CONTROL.matcher(shown).replaceAll("?");
    }
}
