package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.topic.FenceRows;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.OrderGate;
import io.ternmq.protocol.partition.Unfinished;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link OrderGate} of one group and topic up to date. It reads the group's checkpoints, which also cover the
 * partitions of other processes. Guarded by the lock of the {@link GroupTopic}.
 */
final class OrderChecks {

    private static final Logger LOG = LoggerFactory.getLogger(OrderChecks.class);

    private static final Duration PAUSE = Duration.ofMillis(500);
    /** With more unacknowledged messages than this before a fence, all keys count as unfinished. */
    private static final int LOOKUPS_MAX = 256;
    /** Holds every message, while the fences are unknown. */
    private static final OrderGate CLOSED =
            new OrderGate(new Fences(List.of(new Fences.Fence(1, List.of()))), List.of(Unfinished.ANY_KEY));

    private static final int OUTDATED = -1;

    private final GroupTopic topic;
    private final GroupTopic.Context context;
    private OrderGate gate = OrderGate.OPEN;
    /** The {@link LogTableReader#fenceChanges} that the gate reflects. */
    private int checkedChanges;

    private int claims;
    private boolean isRunning;
    private boolean isPaused;
    /** The key hashes that the last check has looked up. Confined to the session thread. */
    private Map<Address, Long> knownKeys = Map.of();

    private record Address(int part, long offset) {}

    OrderChecks(GroupTopic topic, GroupTopic.Context context) {
        this.topic = topic;
        this.context = context;
    }

    /** Returns the gate for the messages that have been read so far, and starts a check unless it is open. */
    OrderGate gate() {
        int changes = context.log().fenceChanges();
        boolean isCurrent = changes == checkedChanges;
        if (!isRunning && !isPaused && !(isCurrent && gate.isOpen())) {
            check(changes);
        }
        return isCurrent ? gate : CLOSED;
    }

    /** Called for each claimed partition, because a reset of the group ends all claims. */
    void onClaimed() {
        claims++;
        if (!gate.fences().all().isEmpty()) {
            checkedChanges = OUTDATED;
        }
    }

    private void check(int changes) {
        isRunning = true;
        int group = topic.group().id();
        int claimsBefore = claims;
        CompletableFuture<Boolean> unused = context.reading()
                .submit("reading the progress in '" + topic.topic() + "'", connection -> read(connection, group))
                .handle((found, failure) -> {
                    boolean pauses = found == null || !found.isOpen();
                    synchronized (topic) {
                        isRunning = false;
                        isPaused = pauses;
                        if (found != null) {
                            gate = found;
                            checkedChanges = claims == claimsBefore ? changes : OUTDATED;
                        }
                    }
                    if (pauses) {
                        context.time().later(PAUSE, this::resume);
                    }
                    if (found == null) {
                        LOG.warn(
                                "Failed to read the progress in '{}', retrying: {}", topic.topic(), failure.toString());
                    } else {
                        wake();
                    }
                    return true;
                });
    }

    private void resume() {
        synchronized (topic) {
            isPaused = false;
        }
        wake();
    }

    private void wake() {
        topic.lanes().onChange(false);
        topic.serve();
    }

    private OrderGate read(Connection connection, int group) throws SQLException {
        Dialect dialect = context.log().dialect();
        JdbcTopic known = context.topics().refresh(connection, topic.topic()).orElse(null);
        Fences fences = known == null ? Fences.NONE : new FenceRows(dialect).get(connection, known.id());
        if (known == null || fences.all().isEmpty()) {
            return OrderGate.OPEN;
        }
        // Again, because the latest fence may cover partitions that were added since.
        List<JdbcPartition> parts = context.topics()
                .refresh(connection, topic.topic())
                .orElse(known)
                .parts();
        Map<Integer, UnackedText> progress = new ClaimRows(dialect).unacked(connection, group, known.id());
        Map<Address, Long> keys = new HashMap<>();
        List<Unfinished> unfinished = new ArrayList<>();
        for (Fences.Fence fence : fences.all()) {
            unfinished.add(unfinished(connection, fence, parts, progress, keys));
        }
        knownKeys = keys;
        return new OrderGate(fences, unfinished);
    }

    /** @param keys receives the key hashes that are looked up */
    private Unfinished unfinished(
            Connection connection,
            Fences.Fence fence,
            List<JdbcPartition> parts,
            Map<Integer, UnackedText> progress,
            Map<Address, Long> keys)
            throws SQLException {
        Map<Address, JdbcPartition> open = new HashMap<>();
        for (JdbcPartition part : parts) {
            long end = fence.end(part.partition().id());
            UnackedText text = progress.getOrDefault(part.id(), UnackedText.read("", 0));
            if (Math.max(text.next(), part.begin()) < end) {
                return Unfinished.ANY_KEY;
            }
            text.open().stream()
                    .filter(message -> message.pos >= part.begin() && message.pos < end)
                    .forEach(message -> open.put(new Address(part.id(), message.pos), part));
        }
        if (open.size() > LOOKUPS_MAX) {
            return Unfinished.ANY_KEY;
        }
        Set<Long> found = new HashSet<>();
        for (Map.Entry<Address, JdbcPartition> each : open.entrySet()) {
            Long key = keys.getOrDefault(each.getKey(), knownKeys.get(each.getKey()));
            if (key == null) {
                MessageRow row = context.log().one(connection, each.getValue(), each.getKey().offset);
                key = Unfinished.hash(row == null ? null : row.orderingGroup());
            }
            keys.put(each.getKey(), key);
            found.add(key);
        }
        return Unfinished.of(found);
    }
}
