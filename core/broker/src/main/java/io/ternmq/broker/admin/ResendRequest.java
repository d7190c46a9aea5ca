package io.ternmq.broker.admin;

import io.ternmq.broker.send.AtomicProduceRequest;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.shard.command.AppendRule;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A stored message prepared for resending: the same body and properties, without its delivery metadata.
 *
 * @param topic the target topic
 * @param body as stored, possibly compressed
 * @param flag the application-defined flag
 * @param sysFlag the compression flags
 * @param bornMs the original creation time
 * @param alongside what is stored atomically with the message
 */
@SuppressWarnings("ArrayRecordComponent") // sent, never compared
record ResendRequest(
        String topic,
        Map<String, String> properties,
        byte[] body,
        int flag,
        int sysFlag,
        long bornMs,
        AppendRule alongside)
        implements AtomicProduceRequest {

    /** The property that holds the offset id of the message that this one is a copy of. */
    static final String REDRIVEN_FROM = "REDRIVEN_FROM";

    private static final int KEPT_FLAGS = SysFlag.COMPRESSED | SysFlag.MULTI_TAGS | SysFlag.COMPRESSION_MASK;

    /**
     * The properties that are removed before resending: those added by failed deliveries, and those that would delay
     * the new delivery.
     */
    private static final Set<String> STRIPPED_PROPERTIES = Set.of(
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

    ResendRequest(String topic, Map<String, String> properties, byte[] body, int flag, int sysFlag, long bornMs) {
        this(topic, properties, body, flag, sysFlag, bornMs, AppendRule.NONE);
    }

    static ResendRequest of(MessageRecord record, String topic) {
        Map<String, String> properties = new LinkedHashMap<>();
        record.forEachProperty(properties::put);
        properties.keySet().removeAll(STRIPPED_PROPERTIES);
        return new ResendRequest(
                topic, properties, record.body(), record.flag(), record.sysFlag() & KEPT_FLAGS, record.bornTimestamp());
    }

    /** Returns a copy with additional properties and, unless null, a new body. */
    ResendRequest with(byte @Nullable [] newBody, Map<String, String> more) {
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.putAll(more);
        all.values().removeIf(String::isEmpty);
        return newBody == null
                ? new ResendRequest(topic, all, body, flag, sysFlag, bornMs, alongside)
                : new ResendRequest(topic, all, newBody, flag, sysFlag & SysFlag.MULTI_TAGS, bornMs, alongside);
    }

    ResendRequest with(AppendRule rule) {
        return new ResendRequest(topic, properties, body, flag, sysFlag, bornMs, rule);
    }

    /** A message resent to a retry topic has not failed yet, whatever its group's limit is. */
    @Override
    public int retryMax() {
        return Integer.MAX_VALUE;
    }

    @Override
    public int queueId() {
        return ANY_QUEUE;
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public long contentBytes() {
        return body.length;
    }

    @Override
    public void next(MessageFields fields) {
        UnsafeBuffer bytes = new UnsafeBuffer(body);
        fields.flag(flag)
                .sysFlag(sysFlag)
                .bornTimestamp(bornMs)
                .body(bytes, 0, bytes.capacity())
                .properties(MessageProperties.format(properties));
    }
}
