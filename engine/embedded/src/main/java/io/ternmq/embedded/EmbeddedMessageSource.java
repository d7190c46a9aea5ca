package io.ternmq.embedded;

import io.ternmq.Message;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.PropertiesWriter;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.send.MessageSource;
import io.ternmq.runtime.message.EpochMillis;
import io.ternmq.runtime.message.OutgoingProperties;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** The application's messages of one send. Confined to the sending thread. */
final class EmbeddedMessageSource implements MessageSource {
    // one per sending thread
    private static final ThreadLocal<PropertiesWriter> WRITERS = ThreadLocal.withInitial(PropertiesWriter::new);
    private static final ThreadLocal<UnsafeBuffer> BODIES = ThreadLocal.withInitial(() -> new UnsafeBuffer(0, 0));

    private final List<OutgoingMessage> messages;
    private final Map<String, String> added;
    private final long nowMs;
    private int next;

    /**
     * @param added extra system properties
     * @param nowMs the creation time of the messages
     */
    EmbeddedMessageSource(List<OutgoingMessage> messages, Map<String, String> added, long nowMs) {
        this.messages = messages;
        this.added = added;
        this.nowMs = nowMs;
    }

    @Override
    public int count() {
        return messages.size();
    }

    @Override
    public long contentBytes() {
        long bytes = 0;
        for (OutgoingMessage message : messages) {
            bytes += message.body().length;
        }
        return bytes;
    }

    @Override
    public MessageSource retain() {
        return new EmbeddedMessageSource(messages, added, nowMs);
    }

    @Override
    public void next(MessageFields fields) {
        OutgoingMessage message = messages.get(next++);
        PropertiesWriter properties = WRITERS.get().clear();
        properties.put(PropertyNames.UNIQUE_KEY, message.id());
        OutgoingProperties.forEachProperty(message.message(), properties::put);
        message.reserved().forEach(properties::put);
        added.forEach(properties::put);
        putDelay(message.message(), properties);
        UnsafeBuffer body = BODIES.get();
        body.wrap(message.body());
        fields.bornTimestamp(message.sentMs(nowMs))
                .flag(message.flag())
                .body(body, 0, body.capacity())
                .properties(properties.buffer(), 0, properties.length());
    }

    private static void putDelay(Message message, PropertiesWriter properties) {
        if (message.isDelayed()) {
            message.delay()
                    .ifPresent(delay -> properties.put(PropertyNames.TIMER_DELAY_MS, Long.toString(delay.toMillis())));
            message.deliverAt()
                    .ifPresent(time ->
                            properties.put(PropertyNames.TIMER_DELIVER_MS, Long.toString(EpochMillis.ms(time))));
        }
    }
}
