package io.ternmq.cluster.peer;

import io.ternmq.cluster.replica.ShardReads;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.tail.FoundRecord;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import io.ternmq.shard.tail.TopicSelection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes a shard's messages for transfer from the leader to a node without a replica. Each message starts with its
 * size (4).
 * <pre>
 *   MESSAGES      cursor, one topic per line; none = all application topics   ─► next cursor, messages
 *   MESSAGES_AT   positions (8 each)                                          ─► as many messages as fit, in order; 0 (4) if deleted
 * </pre>
 * A cursor is its position (8). If queues are behind, which takes a feature level with transactions, the position
 * follows {@link #HAS_BEHIND} (8), their count (4), and the number (4) and position (8) of each.
 */
public final class PeerMessagePages {
    /**
     * The maximum number of log readers cached between requests. They are cached because each reader remembers how far
     * it has read in each queue.
     */
    private static final int TAILS_MAX = 64;

    private static final long HAS_BEHIND = Long.MIN_VALUE;

    private final ShardReads reads;
    private final ReadScratch scratch = new ReadScratch();
    private final Map<String, LogTail> tails = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, LogTail> eldest) {
            return size() > TAILS_MAX;
        }
    };

    PeerMessagePages(ShardReads reads) {
        this.reads = reads;
    }

    /** The topics that another node has requested. */
    private record RequestedTopics(Set<String> names) implements TopicSelection {
        @Override
        public boolean include(String topic) {
            return names.isEmpty()
                    ? isForApplications(topic) || topic.equals(Names.DEVICES_TOPIC)
                    : names.contains(topic);
        }

        private static boolean isForApplications(String topic) {
            return !Names.isInternalTopic(topic) && !Names.isRetryTopic(topic) && !Names.isDeadLetterTopic(topic);
        }

        @Override
        public long version() {
            return 0;
        }
    }

    // ---- server side (the node with the replica); single-threaded

    ByteBuffer next(ByteBuffer request) throws IOException {
        TailCursor from = readCursor(request);
        String topics = StandardCharsets.UTF_8.decode(request).toString();
        LogTail tail = tails.computeIfAbsent(
                topics, text -> new LogTail(new RequestedTopics(text.isEmpty() ? Set.of() : Set.copyOf(lines(text)))));
        var response = new ByteArrayOutputStream();
        TailCursor end = reads.read(tail, from, record -> write(record, response), scratch);
        if (end.position() == ShardReads.NOT_OPEN) {
            throw new IOException("the log is being opened");
        }
        return encode(end, response.toByteArray());
    }

    private static ByteBuffer encode(TailCursor cursor, byte[] rest) {
        int count = cursor.behind().size();
        int behindBytes = count == 0 ? 0 : (count + 1) * (Long.BYTES + Integer.BYTES);
        ByteBuffer bytes = ByteBuffer.allocate(behindBytes + Long.BYTES + rest.length);
        if (count > 0) {
            bytes.putLong(HAS_BEHIND).putInt(count);
            cursor.behind().forEach((queueNo, position) -> bytes.putInt(queueNo).putLong(position));
        }
        return bytes.putLong(cursor.position()).put(rest).flip();
    }

    public static TailCursor readCursor(ByteBuffer bytes) {
        long first = bytes.getLong();
        if (first != HAS_BEHIND) {
            return TailCursor.at(first);
        }
        Map<Integer, Long> behind = new HashMap<>();
        for (int left = bytes.getInt(); left > 0; left--) {
            behind.put(bytes.getInt(), bytes.getLong());
        }
        return new TailCursor(bytes.getLong(), behind);
    }

    private static List<String> lines(String text) {
        return Arrays.asList(text.split("\n", -1));
    }

    private static void write(MessageRecord record, ByteArrayOutputStream response) {
        byte[] bytes = new byte[record.totalSize()];
        record.buffer().getBytes(record.recordIndex(), bytes);
        response.writeBytes(bytes);
    }

    ByteBuffer at(ByteBuffer request) throws IOException {
        var response = new ByteArrayOutputStream();
        boolean fits = true;
        while (request.remaining() >= Long.BYTES && fits) {
            int before = response.size();
            boolean isKnown =
                    reads.find(new long[] {request.getLong()}, (i, record) -> write(record, response), scratch);
            if (!isKnown) {
                throw new IOException("this node does not have the message yet");
            }
            if (response.size() == before) {
                response.writeBytes(new byte[Integer.BYTES]);
            }
            fits = response.size() < PeerRequest.BYTES_MAX;
        }
        return ByteBuffer.wrap(response.toByteArray());
    }

    // ---- requesting side

    public static byte[] request(TailCursor from, Collection<String> topics) {
        byte[] text = String.join("\n", topics).getBytes(StandardCharsets.UTF_8);
        return PeerRequest.MESSAGES.with(encode(from, text));
    }

    public static byte[] request(long[] positions, int begin) {
        ByteBuffer rest = ByteBuffer.allocate(Long.BYTES * (positions.length - begin));
        rest.asLongBuffer().put(positions, begin, positions.length - begin);
        return PeerRequest.MESSAGES_AT.with(rest);
    }

    /** Passes each message of a response to the consumer. */
    public static void read(ByteBuffer response, Consumer<MessageRecord> consumer) {
        int _ = read(response, 0, (i, record) -> consumer.accept(record));
    }

    /** Returns the index after the last position that the response covers. */
    public static int read(ByteBuffer response, int begin, FoundRecord found) {
        byte[] bytes = new byte[response.remaining()];
        response.get(bytes);
        UnsafeBuffer records = new UnsafeBuffer(bytes);
        MessageRecord record = new MessageRecord();
        int index = begin;
        int at = 0;
        while (at < bytes.length) {
            int size = records.getInt(at + MessageRecordLayout.TOTAL_SIZE, ByteOrder.BIG_ENDIAN);
            if (size > 0) {
                found.found(index, record.wrap(records, at, size));
            }
            at += Math.max(size, Integer.BYTES);
            index++;
        }
        return index;
    }
}
