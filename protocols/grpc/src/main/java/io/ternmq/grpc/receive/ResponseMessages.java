package io.ternmq.grpc.receive;

import apache.rocketmq.v2.Message;
import io.ternmq.grpc.convert.MessageConverter;
import io.ternmq.protocol.message.MessageRecord;
import java.util.ArrayList;
import java.util.List;

/** The messages of one response, limited in size and in decompression work. Not thread-safe. */
public final class ResponseMessages {
    /** The shared empty instance. Must not be modified. */
    public static final ResponseMessages NONE = new ResponseMessages(0);

    private final List<Message> messages = new ArrayList<>();
    private final long decompressBytesMax;
    private long compressedBytes;
    private boolean isLaborious;
    private long bytes;

    private ResponseMessages(long decompressBytesMax) {
        this.decompressBytesMax = decompressBytesMax;
    }

    /**
     * Starts a response.
     *
     * @param isQuick whether it is built on an event loop, which limits decompression
     */
    public static ResponseMessages begin(boolean isQuick) {
        return new ResponseMessages(isQuick ? ReceiveLimits.EVENT_LOOP_DECOMPRESS_BYTES_MAX : Long.MAX_VALUE);
    }

    /** Returns whether the record may be converted for this response. The converted message may still be too large. */
    public boolean admits(MessageRecord record, int recordBytes) {
        if (!fits(recordBytes)) {
            return false;
        }
        compressedBytes += MessageConverter.isCompressed(record) ? record.bodyLength() : 0;
        isLaborious = compressedBytes > decompressBytesMax;
        return !isLaborious;
    }

    /** Adds a converted message. Returns false if it does not fit. */
    public boolean add(Message message, MessageRecord record, int recordBytes) {
        long decompressedBytes = recordBytes + (long) message.getBody().size() - record.bodyLength();
        if (!fits(decompressedBytes)) {
            return false;
        }
        messages.add(message);
        bytes += decompressedBytes;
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

    private boolean fits(long more) {
        return bytes == 0 || bytes + more <= ReceiveLimits.DECOMPRESSED_BYTES_MAX;
    }
}
