package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.WriteBufferWaterMark;
import io.ternmq.mqtt.memory.ApplicationMessageCache;
import io.ternmq.mqtt.memory.DeliveryMemory;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.protocol.net.WriteProgress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the packets of one connection, and charges the bytes that the client has not read yet to the memory budget.
 * All subscribers share one copy of a payload. A large payload is written from that copy in chunks, as fast as the
 * client reads them. Event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write surfaces as a closed connection.
final class PacketWriter {
    private static final int CHUNK_BYTES_MAX = 64 * 1024;
    private static final int GATHERED_BYTES_MIN = 512;
    private static final int GATHERED_BYTES_MAX = 16 * 1024;
    private static final int CONTROL_PACKET_BYTES = 64;

    /**
     * The number of unread replies above which reading pauses. It leaves room to acknowledge a full window of
     * in-flight messages in each direction.
     */
    private static final int UNREAD_REPLIES_MAX = 2_048;

    private static final int UNREAD_REPLIES_MAX_WHILE_TIGHT = 8;

    private final Channel channel;
    private final DeliveryMemory memory;
    private final ApplicationMessageCache cache;
    private final int usualWindowBytes;

    /**
     * Control packets that are held back until {@link #partial} is completely written, so that they do not split its
     * payload.
     */
    private List<byte[]> deferred = List.of();

    private long deferredBytes;

    /**
     * Small packets that are batched before they are written, because the channel's cost is per buffer rather than per
     * byte.
     */
    private @Nullable ByteBuf gathered;

    private boolean needsFlush;
    private boolean isFlushScheduled;
    private @Nullable ApplicationMessage partial;
    private int partialOffset;
    private long partialSinceMs;
    private int unreadReplies;
    private int windowBytes;
    private boolean isClosed;
    private long chargedBytes;

    PacketWriter(Channel channel, DeliveryMemory memory, ApplicationMessageCache cache) {
        this.channel = channel;
        this.memory = memory;
        this.cache = cache;
        this.usualWindowBytes = channel.config().getWriteBufferHighWaterMark();
        this.windowBytes = usualWindowBytes;
    }

    boolean isReady() {
        return partial == null && !isClosed && channel.isActive() && channel.isWritable();
    }

    /** Returns whether reading should pause because the client sends requests without reading the responses. */
    boolean hasTooManyUnreadReplies() {
        return unreadReplies > UNREAD_REPLIES_MAX
                || (unreadReplies > UNREAD_REPLIES_MAX_WHILE_TIGHT && memory.isTight());
    }

    /** Writes a PUBLISH. Requires {@link #isReady}. */
    void publish(PublishEncoder packet, ApplicationMessage message, long nowMs) {
        adaptWindow();
        byte[] payload = message.payload();
        int firstBytes = Math.min(payload.length, chunkBytes());
        ByteBuf out = room(packet.packetBytes() - payload.length + firstBytes);
        packet.writeHeader(out);
        written(out.writeBytes(payload, 0, firstBytes));
        if (firstBytes < payload.length) {
            cache.pin(message);
            partial = message;
            partialOffset = firstBytes;
            partialSinceMs = nowMs;
            resume();
        }
    }

    /** Writes a small PUBLISH that is not from the log. Requires {@link #isReady}. */
    void publish(PublishEncoder packet, byte[] payload) {
        ByteBuf out = room(packet.packetBytes());
        packet.writeHeader(out);
        written(out.writeBytes(payload));
    }

    void write(byte[] packet) {
        if (isClosed || !channel.isActive()) {
            return;
        }
        adaptWindow();
        unreadReplies = isReady() ? 0 : unreadReplies + 1;
        if (partial == null) {
            send(packet);
        } else {
            deferred = deferred.isEmpty() ? new ArrayList<>() : deferred;
            deferred.add(packet);
            deferredBytes += CONTROL_PACKET_BYTES + packet.length;
        }
    }

    private void send(byte[] packet) {
        written(room(packet.length).writeBytes(packet));
    }

    /**
     * Returns a buffer with at least {@code bytes} free. Between flushes, each new buffer is twice the size of the
     * previous one (up to a limit), so little space is wasted.
     */
    private ByteBuf room(int bytes) {
        ByteBuf out = gathered;
        if (out == null || out.writableBytes() < bytes) {
            int usualBytes = out == null ? GATHERED_BYTES_MIN : Math.min(GATHERED_BYTES_MAX, 2 * out.capacity());
            passOn();
            out = channel.alloc().ioBuffer(Math.max(bytes, usualBytes));
            gathered = out;
        }
        needsFlush = true;
        return out;
    }

    private void written(ByteBuf out) {
        if (windowBytes < usualWindowBytes || isClosed || out.readableBytes() >= GATHERED_BYTES_MAX) {
            passOn();
        }
    }

    private void passOn() {
        ByteBuf out = gathered;
        if (out != null) {
            gathered = null;
            channel.write(out, channel.voidPromise());
            // Many connections can write before the first of them flushes.
            charge();
        }
    }

    /** Continues writing a large payload while the channel is writable. */
    void resume() {
        for (ApplicationMessage message = partial; message != null && channel.isWritable(); message = partial) {
            adaptWindow();
            int length = Math.min(chunkBytes(), message.payload().length - partialOffset);
            ByteBuf chunk = room(length).writeBytes(message.payload(), partialOffset, length);
            partialOffset += length;
            written(chunk);
            if (partialOffset == message.payload().length) {
                List<byte[]> packets = deferred;
                endPartial();
                packets.forEach(this::send);
            }
        }
        if (partial == null && deferred.isEmpty()) {
            unreadReplies = 0;
        }
    }

    void flush() {
        if (needsFlush) {
            needsFlush = false;
            passOn();
            channel.flush();
        }
        charge();
    }

    /** Flushes after the event loop's current task, so that all responses of that task take one system call. */
    void flushSoon() {
        if (!needsFlush) {
            charge();
        } else if (!isFlushScheduled) {
            isFlushScheduled = true;
            channel.eventLoop().execute(() -> {
                isFlushScheduled = false;
                flush();
            });
        }
    }

    /**
     * Returns the bytes that the client has not read yet. Includes the whole of a partly written payload, because this
     * connection may be the only one that keeps it in memory.
     */
    long heldBytes() {
        charge();
        return chargedBytes + (partial == null ? 0 : partial.heldBytes());
    }

    /** Returns whether the write of a payload began before the given time and is still unfinished. */
    boolean isWritingSince(long timeMs) {
        return partial != null && partialSinceMs < timeMs;
    }

    void close() {
        isClosed = true;
        passOn();
        endPartial();
        charge();
    }

    private void endPartial() {
        if (partial != null) {
            cache.unpin(partial);
        }
        partial = null;
        deferred = List.of();
        deferredBytes = 0;
    }

    private int chunkBytes() {
        return Math.min(windowBytes, CHUNK_BYTES_MAX);
    }

    private void adaptWindow() {
        int bytes = memory.windowBytes(usualWindowBytes);
        // A full window grows only once it has drained, because its water marks are the measure of what is unsent.
        if (bytes < windowBytes || (bytes > windowBytes && channel.isWritable())) {
            windowBytes = bytes;
            channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(bytes / 2, bytes));
        }
    }

    private void charge() {
        long bytes = isClosed ? 0 : WriteProgress.unsentBytes(channel) + deferredBytes;
        memory.addBuffered(bytes - chargedBytes);
        chargedBytes = bytes;
    }
}
