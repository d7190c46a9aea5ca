package io.ternmq.grpc.receive;

import apache.rocketmq.v2.Message;
import io.ternmq.grpc.convert.MessageViews;
import io.ternmq.protocol.message.MessageRecord;
import java.util.ArrayList;
import java.util.List;

/** The messages of one response, limited in size and in decompression work. Not thread-safe. */
public final class AnswerMessages {
    /** The shared empty instance. Must not be modified. */
    public static final AnswerMessages NONE = new AnswerMessages(0);

    private final List<Message> messages = new ArrayList<>();
    private final long unpackMax;
    private long unpacked;
    private boolean isLaborious;
    private long bytes;

    private AnswerMessages(long unpackMax) {
        this.unpackMax = unpackMax;
    }

    /**
     * Starts a response.
     *
     * @param isQuick whether it is built on an event loop, which limits decompression
     */
    public static AnswerMessages begin(boolean isQuick) {
        return new AnswerMessages(isQuick ? ReceiveLimits.UNPACKED_HERE_MAX : Long.MAX_VALUE);
    }

    /** Returns whether the record may be converted for this response. The converted message may still be too large. */
    public boolean admits(MessageRecord record, int recordBytes) {
        if (!hasRoom(recordBytes)) {
            return false;
        }
        unpacked += MessageViews.isCompressed(record) ? record.bodyLength() : 0;
        isLaborious = unpacked > unpackMax;
        return !isLaborious;
    }

    /** Adds a converted message. Returns false if it does not fit. */
    public boolean add(Message message, MessageRecord record, int recordBytes) {
        long wholeBytes = recordBytes + (long) message.getBody().size() - record.bodyLength();
        if (!hasRoom(wholeBytes)) {
            return false;
        }
        messages.add(message);
        bytes += wholeBytes;
        return true;
    }

    /** Returns whether the decompression limit was exceeded, so that a reader thread must repeat the read. */
    public boolean isLaborious() {
        return isLaborious;
    }

    public List<Message> messages() {
        return messages;
    }

    /** Returns the approximate total size. */
    public long bytes() {
        return bytes;
    }

    private boolean hasRoom(long more) {
        return bytes == 0 || bytes + more <= ReceiveLimits.UNPACKED_BYTES_MAX;
    }
}
