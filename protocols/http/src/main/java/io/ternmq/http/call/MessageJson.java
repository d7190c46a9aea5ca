package io.ternmq.http.call;

import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ResentProperties;
import io.ternmq.protocol.message.ReservedProperties;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A message in API responses. */
public record MessageJson(
        String id,
        String offsetId,
        String topic,
        @Nullable String broker,
        int partition,
        @Nullable Integer partitionNumber,
        long offset,
        @Nullable String key,
        @Nullable List<String> keys,
        @Nullable String tag,
        Instant sent,
        Instant stored,
        String sender,
        int attempts,
        Map<String, String> properties,
        List<String> systemProperties,
        @Nullable List<String> copiedProperties,
        @Nullable BinaryFieldsJson binary,
        int bodyBytes,
        boolean truncated,
        BodyText.Encoding encoding,
        Object body,
        @Nullable DecodedJson decodedKey,
        @Nullable DecodedJson decodedBody) {

    /** A request to send has a field of its own for each of these. */
    private static final Set<String> IN_FIELDS =
            Set.of(PropertyNames.KEYS, PropertyNames.TAGS, PropertyNames.SHARDING_KEY, PropertyNames.PRIORITY);

    /** Converts a message, using the preferred body encoding if possible. */
    public static MessageJson of(MessageView message, BodyText.@Nullable Encoding preferred) {
        return of(message, preferred, null, null);
    }

    public static MessageJson of(
            MessageView message,
            BodyText.@Nullable Encoding preferred,
            @Nullable DecodedJson decodedKey,
            @Nullable DecodedJson decodedBody) {
        boolean isTruncated = message.body().length < message.bodyBytes();
        // A truncated body is never embedded as JSON, because a truncated number would still be valid JSON but have a
        // different value.
        BodyText body =
                BodyText.of(message.body(), isTruncated && preferred == BodyText.Encoding.JSON ? null : preferred);
        List<String> system = ReservedProperties.systemNames(message.properties());
        List<String> copied = system.stream().filter(MessageJson::isCopied).toList();
        return new MessageJson(
                message.id(),
                message.offsetId(),
                message.topic(),
                message.broker(),
                message.partition(),
                message.partitionNumber(),
                message.offset(),
                message.key() == null ? null : MessageKeys.unescape(message.key()),
                message.key() == null ? null : message.keys(),
                message.tag(),
                message.sent(),
                message.stored(),
                message.sender(),
                message.attempts(),
                shown(message.properties()),
                system,
                copied.isEmpty() ? null : copied,
                BinaryFieldsJson.of(message.properties()),
                message.bodyBytes(),
                isTruncated,
                body.encoding(),
                body.value(),
                decodedKey,
                decodedBody);
    }

    private static boolean isCopied(String name) {
        return (ReservedProperties.isContent(name) || name.equals(PropertyNames.LITE_TOPIC))
                && !ResentProperties.isRemoved(name)
                && !name.equals(PropertyNames.BORN_HOST) // another host sends the copy
                && !IN_FIELDS.contains(name)
                && !BinaryFields.isProperty(name);
    }

    private static Map<String, String> shown(Map<String, String> properties) {
        Map<String, String> shown = new LinkedHashMap<>(properties);
        for (String name :
                List.of(PropertyNames.RETRY_TOPIC, PropertyNames.DEAD_LETTER_ORIGIN_TOPIC, PropertyNames.REAL_TOPIC)) {
            shown.computeIfPresent(name, (_, topic) -> NameEscaping.unescape(topic));
        }
        return shown;
    }
}
