package io.ternmq.jdbc.consume;

import io.ternmq.admin.common.FairPolicy;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.read.FetchRange;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.topic.FenceRows;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.protocol.partition.Fences;
import io.ternmq.protocol.partition.OrderGate;
import io.ternmq.protocol.partition.Unfinished;
import io.ternmq.protocol.window.DeliveryKeys;
import io.ternmq.protocol.window.GateKeys;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
    private static final int UNACKED_MAX = 32_768;
    /** One check runs at most this many reads to find their keys. The next check reads the rest. */
    private static final int READS_MAX = 32;

    /** Holds every message, while the fences are unknown. */
    private static final OrderGate CLOSED =
            new OrderGate(new Fences(List.of(new Fences.Fence(1, List.of()))), List.of(Unfinished.ANY_KEY));

    private static final int OUTDATED = -1;

    /** Stands for the key of a message that retention has deleted. */
    private static final DeliveryKeys DELETED = DeliveryKeys.of(0);

    private final GroupTopic topic;
    private final GroupTopic.Context context;
    private OrderGate gate = OrderGate.OPEN;
    /** The {@link LogTableReader#fenceChanges} that the gate reflects. */
    private int checkedChanges;

    private int claims;
    private boolean isRunning;
    private boolean isPaused;
    /** The key hashes of the unacknowledged messages before the last fence. Confined to the session thread. */
    private final Map<Address, DeliveryKeys> keys = new HashMap<>();

    /** The fair header that {@link #keys} are based on, or empty. Confined to the session thread. */
    private String header = "";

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
        String fairHeader = context.topics().current(topic.group()).attributes().getOrDefault(FairPolicy.HEADER, "");
        CompletableFuture<Boolean> _ = context.reading()
                .submit(
                        "reading the progress in '" + topic.topic() + "'",
                        connection -> read(connection, group, fairHeader))
                .handleAsync(
                        (found, failure) -> {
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
                                        "Failed to read the progress in '{}', retrying: {}",
                                        topic.topic(),
                                        failure.toString());
                            } else {
                                wake();
                            }
                            return true;
                        },
                        topic::runUnlocked);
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

    private OrderGate read(Connection connection, int group, String fairHeader) throws SQLException {
        if (!fairHeader.equals(header)) {
            header = fairHeader;
            keys.clear();
        }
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
        readKeys(connection, fences.all().get(fences.all().size() - 1), parts, progress);
        return new OrderGate(
                fences,
                fences.all().stream()
                        .map(fence -> unfinished(fence, parts, progress))
                        .toList());
    }

    /** Returns the offsets before the fence that were delivered, or wait behind such a message of their key. */
    private static List<Long> unacked(Fences.Fence fence, JdbcPartition part, Map<Integer, UnackedText> progress) {
        UnackedText text = progress.get(part.id());
        long end = fence.end(part.partition().id());
        return text == null
                ? List.of()
                : text.open().stream()
                        .map(message -> message.pos)
                        .filter(offset -> offset >= part.begin() && offset < end)
                        .toList();
    }

    private void readKeys(
            Connection connection, Fences.Fence last, List<JdbcPartition> parts, Map<Integer, UnackedText> progress)
            throws SQLException {
        Map<Address, JdbcPartition> wanted = new LinkedHashMap<>();
        for (JdbcPartition part : parts) {
            unacked(last, part, progress).forEach(offset -> wanted.put(new Address(part.id(), offset), part));
        }
        keys.keySet().retainAll(wanted.keySet());
        int reads = 0;
        for (Map.Entry<Address, JdbcPartition> each : wanted.entrySet()) {
            Address address = each.getKey();
            if (!keys.containsKey(address) && keys.size() < UNACKED_MAX && reads++ < READS_MAX) {
                var range = new FetchRange(each.getValue(), address.offset, OwnedPartition.READ_COUNT);
                for (MessageRow row : context.log().read(connection, range)) {
                    if (wanted.containsKey(new Address(address.part, row.pos()))) {
                        keys.put(
                                new Address(address.part, row.pos()),
                                DeliveryKeys.of(row.orderingGroup(), header, row.all()::get));
                    }
                }
                keys.putIfAbsent(address, DELETED);
            }
        }
    }

    private Unfinished unfinished(Fences.Fence fence, List<JdbcPartition> parts, Map<Integer, UnackedText> progress) {
        Set<Long> found = new HashSet<>();
        for (JdbcPartition part : parts) {
            UnackedText text = progress.get(part.id());
            if (Math.max(text == null ? 0 : text.next(), part.begin())
                    < fence.end(part.partition().id())) {
                return Unfinished.ANY_KEY;
            }
            if (text != null) {
                text.parked().stream()
                        .filter(key -> !key.within(
                                        part.begin(), fence.end(part.partition().id()))
                                .isEmpty())
                        .forEach(key -> GateKeys.listParked(key, text.header(), header, found));
            }
            for (long offset : unacked(fence, part, progress)) {
                DeliveryKeys key = keys.get(new Address(part.id(), offset));
                if (key == null) {
                    return Unfinished.ANY_KEY;
                }
                if (!key.equals(DELETED)) {
                    GateKeys.list(key.orderingKey(), key.chainKey(), header, found);
                }
            }
        }
        return Unfinished.of(found);
    }
}
