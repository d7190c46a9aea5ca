package io.ternmq.runtime.message;

import io.ternmq.Message;
import io.ternmq.MessageHeader;
import io.ternmq.Partition;
import io.ternmq.ReceivedMessage;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.BinaryProperties;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The application's view of a stored message. */
public final class EngineReceivedMessage implements ReceivedMessage {

    private final StoredMessage stored;
    private final Converters converters;
    private final String group;
    private volatile @Nullable Map<String, String> textHeaders;

    public EngineReceivedMessage(StoredMessage stored, Converters converters) {
        this(stored, converters, "");
    }

    public EngineReceivedMessage(StoredMessage stored, Converters converters, String group) {
        this.group = group;
        this.stored = stored;
        this.converters = converters;
    }

    /** Returns the group of the consumer or receiver; empty for a message from elsewhere. */
    public String group() {
        return group;
    }

    public StoredMessage stored() {
        return stored;
    }

    @Override
    public String topic() {
        String topic = stored.partition().topic();
        // The retry of a dead letter is addressed to the dead-letter topic, which its consumer has subscribed to.
        String origin =
                Names.isDeadLetterTopic(topic) ? stored.reserved().get(PropertyNames.DEAD_LETTER_ORIGIN_TOPIC) : null;
        return origin == null || Names.isGroupTopic(origin) ? topic : NameEscaping.unescape(origin);
    }

    @Override
    public String id() {
        return stored.id();
    }

    @Override
    public byte[] body() {
        return stored.body().clone();
    }

    @Override
    public String text() {
        return new String(stored.body(), StandardCharsets.UTF_8);
    }

    @Override
    public <T> T as(Class<T> type) {
        return converters.read(body(), type);
    }

    @Override
    public Object asType(Type type) {
        return converters.read(body(), type);
    }

    @Override
    public List<String> keys() {
        return stored.headers().keys();
    }

    @Override
    public Optional<String> key() {
        return keys().stream().findFirst();
    }

    @Override
    public Optional<String> tag() {
        return stored.headers().tag();
    }

    @Override
    public Map<String, String> properties() {
        if (!stored.hasBinaryHeaders()) {
            return stored.properties();
        }
        Map<String, String> view = textHeaders;
        if (view == null) { // large headers are stored only in encoded form
            Map<String, String> all =
                    BinaryProperties.textView(Message.to(topic()).headers(headers()));
            all.putAll(stored.properties());
            view = Collections.unmodifiableMap(all);
            textHeaders = view;
        }
        return view;
    }

    @Override
    public List<MessageHeader> headers() {
        return stored.userHeaders();
    }

    @Override
    public Optional<byte[]> binaryKey() {
        return stored.binaryKey().or(ReceivedMessage.super::binaryKey);
    }

    @Override
    public boolean isBodyNull() {
        return stored.isBodyNull();
    }

    @Override
    public Optional<String> property(String name) {
        return Optional.ofNullable(properties().get(name));
    }

    @Override
    public Optional<String> orderingGroup() {
        return stored.headers().orderingGroup();
    }

    @Override
    public Optional<String> lane() {
        return stored.headers().lane();
    }

    @Override
    public int priority() {
        return stored.headers().priority();
    }

    @Override
    public Optional<Instant> expiresAt() {
        long expiresAtMs = stored.expiresAtMs();
        return expiresAtMs == MessageExpiry.NEVER ? Optional.empty() : Optional.of(Instant.ofEpochMilli(expiresAtMs));
    }

    @Override
    public int attempt() {
        return stored.attempt();
    }

    @Override
    public Partition partition() {
        return stored.partition();
    }

    @Override
    public long offset() {
        return stored.offset();
    }

    @Override
    public Instant sentAt() {
        return stored.sentAt();
    }

    @Override
    public Instant storedAt() {
        return stored.storedAt();
    }

    @Override
    public String toString() {
        return "Message " + stored + ", in " + partition() + " at " + offset() + ", attempt " + attempt();
    }
}
