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
    private boolean needsReaderThread;
    private long bytes;

    private ResponseMessages(long decompressBytesMax) {
        this.decompressBytesMax = decompressBytesMax;
    }

    public static ResponseMessages begin(boolean onEventLoop) {
        return new ResponseMessages(onEventLoop ? ReceiveLimits.EVENT_LOOP_DECOMPRESS_BYTES_MAX : Long.MAX_VALUE);
    }

    /** Returns whether the record may be converted for this response. The converted message may still be too large. */
    public boolean admits(MessageRecord record, int recordBytes) {
        if (!fits(recordBytes)) {
            return false;
        }
        compressedBytes += MessageConverter.isCompressed(record) ? record.bodyLength() : 0;
        needsReaderThread = compressedBytes > decompressBytesMax;
        return !needsReaderThread;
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
    public boolean needsReaderThread() {
        return needsReaderThread;
    }

    public List<Message> messages() {
        return messages;
    }

    public long bytes() {
        return bytes;
    }

    private boolean fits(long more) {
        return bytes == 0 || bytes + more <= ReceiveLimits.DECOMPRESSED_BYTES_MAX;
    }
}
