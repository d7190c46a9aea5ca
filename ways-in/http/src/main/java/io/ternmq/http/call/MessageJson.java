package io.ternmq.http.call;

import io.ternmq.broker.manage.MessageView;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message as callers see it.
 *
 * @param id that its sender gave it, or its offset id
 * @param offsetId the id that says where it lies
 * @param topic its topic
 * @param broker whose shard has it; null where there is only one
 * @param partition its partition
 * @param offset its number there
 * @param key its keys with blanks between
 * @param tag its tag
 * @param sent when it was made, by its sender's clock
 * @param stored when it was stored
 * @param sender host and port that it was sent from
 * @param attempts how often it failed to be consumed
 * @param properties everything that its sender and the server noted on it
 * @param bodyBytes the length of its body
 * @param truncated whether only the beginning of the body is here
 * @param encoding what the body is here: a text, JSON or Base64
 * @param body its body
 */
public record MessageJson(
        String id,
        String offsetId,
        String topic,
        @Nullable String broker,
        int partition,
        long offset,
        @Nullable String key,
        @Nullable String tag,
        Instant sent,
        Instant stored,
        String sender,
        int attempts,
        Map<String, String> properties,
        int bodyBytes,
        boolean truncated,
        BodyText.Encoding encoding,
        Object body) {

    /** @return the message, its body as wanted where that is possible */
    public static MessageJson of(MessageView message, BodyText.@Nullable Encoding wanted) {
        boolean isTruncated = message.body().length < message.bodyBytes();
        // The beginning of a number is valid JSON too, but another number.
        BodyText body = BodyText.of(message.body(), isTruncated && wanted == BodyText.Encoding.JSON ? null : wanted);
        return new MessageJson(
                message.id(),
                message.offsetId(),
                message.topic(),
                null,
                message.partition(),
                message.offset(),
                message.key(),
                message.tag(),
                message.sent(),
                message.stored(),
                message.sender(),
                message.attempts(),
                message.properties(),
                message.bodyBytes(),
                isTruncated,
                body.encoding(),
                body.value());
    }

    /** @return the same message with a text body that is JSON on a single line written as JSON */
    public MessageJson withSingleLineJson() {
        if (truncated
                || encoding != BodyText.Encoding.TEXT
                || !(body instanceof String text)
                || text.strip().lines().count() > 1) {
            return this;
        }
        BodyText json = BodyText.of(text.getBytes(StandardCharsets.UTF_8), BodyText.Encoding.JSON);
        return new MessageJson(
                id,
                offsetId,
                topic,
                broker,
                partition,
                offset,
                key,
                tag,
                sent,
                stored,
                sender,
                attempts,
                properties,
                bodyBytes,
                truncated,
                json.encoding(),
                json.value());
    }
}
