package io.ternmq.remoting.lease;

import io.ternmq.protocol.receive.LeasedMessageSink;
import io.ternmq.protocol.remoting.ReceiptHandle;

/**
 * The POP response fields from which clients build {@link ReceiptHandle}s. Each has one
 * part per queue, separated by {@code ;}:
 * <pre>
 *   startOffsetInfo   mark queueId startOffset
 *   msgOffsetInfo     mark queueId offset,offset,…
 *   orderCountInfo    mark qo‹queueId›%‹offset› count    one per redelivered message
 * </pre>
 */
final class PopOffsetFields {
    private final StringBuilder starts = new StringBuilder();
    private final StringBuilder offsets = new StringBuilder();
    private final StringBuilder counts = new StringBuilder();

    private final boolean listsOffsets;
    private String topic = "";
    private char mark;
    private int queueId = -1;
    private boolean hasRetries;

    PopOffsetFields(boolean listsOffsets) {
        this.listsOffsets = listsOffsets;
    }

    /** Returns whether any message comes from a retry topic. */
    boolean hasRetries() {
        return hasRetries;
    }

    String starts() {
        return starts.toString();
    }

    String offsets() {
        return offsets.toString();
    }

    /** Returns an empty string if no message is a redelivery. */
    String counts() {
        return counts.toString();
    }

    /** Adds a message of the response. Messages of the same queue must be added consecutively. */
    void add(LeasedMessageSink.Entry lease) {
        if (lease.queueId() != queueId || !lease.topic().equals(topic)) {
            topic = lease.topic();
            hasRetries |= lease.isOfRetryTopic();
            mark = lease.isOfRetryTopic() ? ReceiptHandle.OF_RETRY_TOPIC : ReceiptHandle.OF_TOPIC;
            queueId = lease.queueId();
            begin(starts).append(lease.offset());
            begin(offsets).append(lease.offset());
        } else if (listsOffsets) {
            offsets.append(',').append(lease.offset());
        }
        if (lease.attempts() > 1) {
            separate(counts)
                    .append(mark)
                    .append(" qo")
                    .append(queueId)
                    .append('%')
                    .append(lease.offset());
            counts.append(' ').append(lease.attempts() - 1);
        }
    }

    private StringBuilder begin(StringBuilder text) {
        return separate(text).append(mark).append(' ').append(queueId).append(' ');
    }

    private static StringBuilder separate(StringBuilder text) {
        return text.isEmpty() ? text : text.append(';');
    }
}
