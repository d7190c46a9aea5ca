package io.ternmq.cli.client;

import io.ternmq.InvalidRequestException;
import io.ternmq.client.send.RawSendResult;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Resends dead letters to their original topics, with their retry state cleared. Not thread-safe. */
public final class Redriver {

    /** The property that holds the offset id of the dead letter that a redriven message came from. */
    public static final String REDRIVEN_FROM = "REDRIVEN_FROM";

    /** The properties removed on redrive: retry state, and anything that would delay delivery. */
    private static final Set<String> REMOVED_PROPERTIES = Set.of(
            PropertyNames.RETRY_TOPIC,
            PropertyNames.ORIGIN_MESSAGE_ID,
            PropertyNames.DEAD_LETTER_ORIGIN_TOPIC,
            PropertyNames.DEAD_LETTER_ORIGIN_MESSAGE_ID,
            PropertyNames.RECONSUME_TIME,
            PropertyNames.MAX_RECONSUME_TIMES,
            PropertyNames.DELAY_LEVEL,
            PropertyNames.REAL_TOPIC,
            PropertyNames.REAL_QUEUE_ID,
            PropertyNames.TIMER_DELIVER_MS,
            PropertyNames.TIMER_DELAY_SECONDS,
            PropertyNames.TIMER_DELAY_MS,
            PropertyNames.TIMER_OUT_MS,
            PropertyNames.TRANSACTION_PREPARED,
            PropertyNames.FIRST_POP_TIME,
            PropertyNames.POP_CHECK,
            PropertyNames.FAILURE,
            PropertyNames.FAILURE_MS);

    private final Map<String, Optional<MessageSender>> senderByTopic = new HashMap<>();
    private final AdminConnection adminConnection;
    private final Optional<String> newTopic;
    private final UnaryOperator<CliMessage> change;

    public Redriver(AdminConnection adminConnection) {
        this(adminConnection, Optional.empty(), message -> message);
    }

    /**
     * @param newTopic overrides the original topic
     * @param change applied to each message before it is sent
     */
    public Redriver(AdminConnection adminConnection, Optional<String> newTopic, UnaryOperator<CliMessage> change) {
        this.adminConnection = adminConnection;
        this.newTopic = newTopic;
        this.change = change;
    }

    /** Returns why a dead letter cannot be redriven; empty if it can. */
    public Optional<String> validate(MessageDetails dead) {
        Optional<String> topic = destination(dead);
        if (topic.isEmpty()) {
            return Optional.of("its original topic is unknown");
        }
        return sender(topic.get()).isPresent()
                ? Optional.empty()
                : Optional.of("topic '" + topic.get() + "' does not exist");
    }

    /**
     * Resends a dead letter that passed {@link #validate}, and waits until it is stored.
     *
     * @throws io.ternmq.TernMQException if the server rejects it or does not respond; it may have been stored anyway
     */
    public RawSendResult redrive(MessageDetails dead) {
        String topic = destination(dead).orElse("");
        MessageSender sender =
                sender(topic).orElseThrow(() -> new InvalidRequestException("topic '" + topic + "' does not exist"));
        return sender.send(change.apply(toRedriveMessage(dead, topic)));
    }

    private Optional<String> destination(MessageDetails dead) {
        return newTopic.or(() -> originTopic(dead.properties()));
    }

    static CliMessage toRedriveMessage(MessageDetails dead, String topic) {
        Map<String, String> properties = new LinkedHashMap<>(dead.properties());
        properties.keySet().removeAll(REMOVED_PROPERTIES);
        properties.put(REDRIVEN_FROM, dead.offsetId());
        int sysFlag = dead.stored().sysFlag() & (SysFlag.COMPRESSED | SysFlag.MULTI_TAGS | SysFlag.COMPRESSION_MASK);
        return new CliMessage(
                topic, properties, dead.stored().body(), dead.stored().flag(), sysFlag);
    }

    static Optional<String> originTopic(Map<String, String> properties) {
        String topic = properties.getOrDefault(
                PropertyNames.DEAD_LETTER_ORIGIN_TOPIC, properties.getOrDefault(PropertyNames.RETRY_TOPIC, ""));
        return topic.isEmpty() ? Optional.empty() : Optional.of(topic);
    }

    private Optional<MessageSender> sender(String topic) {
        Optional<MessageSender> known = senderByTopic.get(topic);
        if (known == null) {
            known = new TopicAdminClient(adminConnection)
                    .find(topic)
                    .map(route -> new MessageSender(adminConnection, topic));
            senderByTopic.put(topic, known);
        }
        return known;
    }
}
