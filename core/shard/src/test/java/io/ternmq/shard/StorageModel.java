package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** What each partition must, may and must not hold. It shares no code with the product. */
final class StorageModel {
    /** The most that a message takes in the log besides its key and body, as a single record with its row. */
    private static final int OVERHEAD_BYTES = 260;

    private static final int MARKER_BYTES = 56;

    /** The state of a message's transaction. A plain message is committed. */
    enum State {
        OPEN,
        COMMITTED,
        ABORTED
    }

    /** The limits of a topic. */
    record Policy(long timeMs, long bytes, boolean compacts) {}

    /** One send, which has added this many bytes to the log. */
    static final class Request {
        final long storedMs;
        final long bytes;
        State state;

        Request(long storedMs, long bytes, State state) {
            this.storedMs = storedMs;
            this.bytes = bytes;
            this.state = state;
        }
    }

    /** An empty body deletes the key. */
    record Message(String key, String body, Request request) {}

    /** What a reader gets; {@code fields} is everything else that a move must preserve. */
    record Read(String key, String body, String fields) {}

    /** The end of a transaction. */
    record Marker(long producerId, boolean isCommit, long timeMs) {}

    final String topic;
    private final Policy policy;
    private final NavigableMap<Long, Message> messages = new TreeMap<>();
    private final NavigableMap<Long, Marker> markers = new TreeMap<>();
    private long endOffset;
    private final Map<Long, Read> seen = new HashMap<>();

    StorageModel(String topic, Policy policy) {
        this.topic = topic;
        this.policy = policy;
    }

    boolean compacts() {
        return policy.compacts();
    }

    void add(long offset, Message message) {
        assertThat(messages.tailMap(offset))
                .as("offsets of %s from %d on", topic, offset)
                .isEmpty();
        messages.put(offset, message);
        endOffset = offset + 1;
    }

    /** Call before the requests get their outcome. */
    void endTransaction(Marker marker) {
        if (stable().size() < messages.size()) {
            markers.put(endOffset++, marker);
        }
    }

    void purge() {
        stable().clear();
    }

    /** Returns whether a message with this body must or may still be read. */
    boolean has(String body) {
        return messages.values().stream().anyMatch(message -> message.body().equals(body));
    }

    /** Returns whether only a purge moves the start of the partition. */
    boolean keepsStart() {
        return policy.timeMs() == Long.MAX_VALUE && policy.bytes() == Long.MAX_VALUE;
    }

    /** Returns the messages before the first open one. */
    private NavigableMap<Long, Message> stable() {
        return messages.headMap(
                messages.entrySet().stream()
                        .filter(each -> each.getValue().request().state == State.OPEN)
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse(Long.MAX_VALUE),
                false);
    }

    /**
     * Compares what a reader got, and forgets the messages that were deleted rightly, so that they cannot return.
     *
     * @param isSettled whether retention and compaction have had the time to finish
     */
    void check(Map<Long, Read> found, long nowMs, boolean isSettled) {

        NavigableMap<Long, Message> stable = stable();
        assertThat(found.keySet().stream()
                        .filter(offset -> !stable.containsKey(offset)
                                || stable.get(offset).request().state == State.ABORTED)
                        .limit(5))
                .as("deleted or uncommitted offsets of %s", topic)
                .isEmpty();
        Set<String> laterKeys = new HashSet<>();
        Set<String> deletedKeys = new HashSet<>();
        Set<Request> laterRequests = new HashSet<>();
        long laterBytes = 0;
        for (long offset : List.copyOf(stable.descendingKeySet())) {
            Message message = stable.get(offset);
            Read read = found.get(offset);
            laterBytes += laterRequests.add(message.request()) ? message.request().bytes : 0;
            if (message.request().state == State.ABORTED) {
                continue;
            }
            boolean isObsolete = (policy.compacts()
                            && (!laterKeys.add(message.key()) || message.body().isEmpty()))
                    || nowMs - message.request().storedMs > policy.timeMs();
            if (read == null) {
                require(isObsolete || laterBytes > policy.bytes(), offset, "was lost");
                if (message.body().isEmpty()) {
                    deletedKeys.add(message.key());
                }
                stable.remove(offset);
            } else {
                require(read.key().equals(message.key()) && read.body().equals(message.body()), offset, "is wrong");
                require(read.equals(seen.computeIfAbsent(offset, any -> read)), offset, "has changed");
                require(!deletedKeys.contains(message.key()), offset, "has outlived its tombstone");
                require(!isSettled || !isObsolete, offset, "was never deleted");
            }
        }
    }

    /** Compares what a reader of open and aborted messages got. Call after {@link #check}. */
    void checkUncommitted(Map<Long, Read> found, Map<Long, Marker> foundMarkers, long startOffset) {
        found.forEach((offset, read) -> {
            Message message = messages.get(offset);
            require(message != null, offset, "has returned for read_uncommitted");
            require(read.key().equals(message.key()) && read.body().equals(message.body()), offset, "is wrong");
            require(read.equals(seen.computeIfAbsent(offset, any -> read)), offset, "has changed");
        });
        foundMarkers.forEach(
                (offset, marker) -> require(marker.equals(markers.get(offset)), offset, "is a wrong marker"));
        boolean keepsAll = !policy.compacts();
        messages.forEach((offset, message) -> require(
                found.containsKey(offset)
                        || (message.request().state == State.ABORTED && (!keepsAll || offset < startOffset)),
                offset,
                "was lost for read_uncommitted"));
        messages.keySet().retainAll(found.keySet());
        markers.headMap(startOffset).clear();
        for (long offset : markers.keySet()) {
            boolean isNeeded = keepsAll || (messages.containsKey(offset - 1) && messages.containsKey(offset + 1));
            require(!isNeeded || foundMarkers.containsKey(offset), offset, "has lost its marker");
        }
    }

    /** Call when retention and compaction have had the time to finish. */
    void checkAbortedAreDeleted(long nowMs) {
        stable().forEach((offset, message) -> require(
                message.request().state != State.ABORTED
                        || (!policy.compacts() && nowMs - message.request().storedMs <= policy.timeMs()),
                offset,
                "was aborted and never deleted"));
    }

    private void require(boolean condition, long offset, String problem) {
        if (!condition) {
            throw new AssertionError("offset " + offset + " of " + topic + " " + problem);
        }
    }

    /** Returns an upper bound of the live bytes: no copy is larger than its request, or than its single records. */
    long liveBytes() {
        Map<Request, Long> singly = new HashMap<>();
        messages.values()
                .forEach(message -> singly.merge(
                        message.request(),
                        (long) OVERHEAD_BYTES
                                + message.key().length()
                                + message.body().length(),
                        Long::sum));
        return (long) MARKER_BYTES * markers.size()
                + singly.entrySet().stream()
                        .mapToLong(each -> Math.min(each.getKey().bytes, each.getValue()))
                        .sum();
    }
}
