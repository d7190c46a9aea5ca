package io.ternmq.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Operations on stored messages. An id is either the id that the producer assigned, or the offset id, which encodes the
 * message's log position.
 */
public interface MessageAdmin {
    /**
     * Browses a topic in store-time order. The scan per page is limited, so a filtered page may be empty and still
     * have a next page. If there are several shards, a query with an offset must be addressed to a single shard.
     */
    @Requires(Role.APPLICATION)
    Page<MessageView> browse(MessageQuery query, Page.Request page);

    /**
     * Reads a partition from an offset on, and returns the records as they are stored. That costs a fraction of
     * {@link #browse}. If there are several shards, the call must be addressed to a single one.
     *
     * @param countMax 1 or more; the result may have fewer messages, even none
     * @param codecs the compressions of batches that the caller can read, as in a consumer's request
     * @throws AdminException unsupported in a database, and for a topic that the server writes itself
     */
    @Requires(Role.APPLICATION)
    default Records read(@Name String topic, int partition, long offset, int countMax, int codecs) {
        throw AdminException.unsupported("stored records: none (expected: a queue in a log)");
    }

    /**
     * Returns the messages stored since the cursor was issued. With an empty cursor, returns no messages, only a
     * cursor that points to the current end of the topic.
     *
     * @param query must be oldest first
     */
    Tail tail(MessageQuery query, String cursor, int limit);

    /** Returns the whole message, or throws if the topic does not have it. */
    @Requires(Role.APPLICATION)
    MessageView get(@Name String topic, String id);

    /** Returns the topic's messages with this key, newest first. */
    @Requires(Role.APPLICATION)
    List<MessageView> byKey(@Name String topic, String key, int countMax, int bodyBytesMax);

    /** Finds an id or a key in all topics, newest first. Throws if there are too many topics. */
    List<MessageView> search(String text, int countMax, int bodyBytesMax);

    MessageTrace trace(@Name String topic, String id);

    /** Like {@link #trace}, for only these groups. */
    MessageTrace traceIn(@Name String topic, String id, @Name(Name.Of.GROUP) List<String> groups);

    /**
     * Decodes a body or key with its schema, if the caller may read a topic that the schema is registered for. Never
     * waits for the registry. Requires {@link Capability#SCHEMAS}.
     */
    @Requires(Role.APPLICATION)
    default DecodedRecord decode(byte[] bytes) {
        throw DecodedRecord.noRegistry();
    }

    /** Resends a message under a new id, to all groups of the topic. */
    @Audited(
            value = "message resend",
            parameters = {"subject", "id", "*"})
    SentMessage resend(@Name String topic, String id, Edit edit);

    /**
     * @param bytes in the format of a response to TernMQ's consumers
     * @param nextOffset where to continue; not above the requested offset if the partition ends there
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Records(byte[] bytes, long nextOffset) {}

    /**
     * @param items oldest first
     * @param isBehind whether more messages are stored after the cursor; false from version 0.5
     */
    record Tail(List<MessageView> items, String cursor, boolean isBehind) {}
    /**
     * Changes to apply when a message is resent. A null component is left unchanged.
     *
     * @param properties additional properties, under their wire names; an empty value removes a property
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Edit(
            @Name @Nullable String topic,
            byte @Nullable [] body,
            @Nullable Map<String, String> properties) {
        public static final Edit NONE = new Edit(null, null, null);
    }
}
