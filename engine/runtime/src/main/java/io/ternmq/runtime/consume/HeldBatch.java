package io.ternmq.runtime.consume;

import io.ternmq.engine.CallsInFlight;
import io.ternmq.engine.Engine;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.receive.DeliveryMode;
import io.ternmq.protocol.receive.LeaseExpiry;
import io.ternmq.protocol.receive.Ordering;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** The messages of one receive, tracked until all have been handled. Thread-safe. */
final class HeldBatch {

    private static final int SAMPLED_MAX = 32;

    /** A larger batch drops its finished messages, so that one slow handler does not keep them all in memory. */
    private static final long KEPT_BYTES_MAX = 16 << 10;

    private final Engine engine;
    private final GroupMember member;
    private final FailureLog log;
    private final CallsInFlight settlements;
    private final DeliveryMode mode;
    private final long receivedNs;
    private final boolean mayExpire;
    private final boolean followsExpiredLease;
    private final AtomicInteger openCount;

    /** Includes all unfinished messages. */
    private volatile List<HeldMessage> messages;

    /** The size of {@link #messages}; guarded by this. */
    private long contentBytes;

    /** The finished messages are dropped when no more than this many are open. */
    private volatile int shrinkAtCount;

    HeldBatch(
            Engine engine,
            GroupMember member,
            List<LeasedMessage> leases,
            DeliveryMode mode,
            CallsInFlight settlements,
            FailureLog log) {
        this.log = log;
        this.settlements = settlements;
        this.engine = engine;
        this.member = member;
        this.mode = mode;
        this.receivedNs = engine.nanoTime();
        List<HeldMessage> held = new ArrayList<>(leases.size());
        long bytes = 0;
        boolean hasExpiry = false;
        boolean hasExpiredLease = false;
        for (LeasedMessage lease : leases) {
            held.add(new HeldMessage(lease, this));
            bytes += lease.message().contentBytes();
            hasExpiry |= lease.message().expiresAtMs() != MessageExpiry.NEVER;
            hasExpiredLease |= lease.expiry() != LeaseExpiry.NONE;
        }
        messages = held;
        contentBytes = bytes;
        shrinkAtCount = bytes > KEPT_BYTES_MAX ? held.size() / 2 : 0;
        mayExpire = hasExpiry;
        followsExpiredLease = hasExpiredLease;
        openCount = new AtomicInteger(messages.size());
    }

    Engine engine() {
        return engine;
    }

    GroupMember member() {
        return member;
    }

    FailureLog log() {
        return log;
    }

    /** Returns the unfinished messages, and perhaps some others. */
    List<HeldMessage> messages() {
        return messages;
    }

    CallsInFlight settlements() {
        return settlements;
    }

    DeliveryMode mode() {
        return mode;
    }

    boolean isOrdered() {
        return mode.ordering() != Ordering.NONE;
    }

    /** Returns how many calls of a handler the unfinished messages need at least. */
    int callCount(int batchSize) {
        return (openCount.get() + batchSize - 1) / batchSize;
    }

    long receivedNs() {
        return receivedNs;
    }

    String fairKeyOf(HeldMessage message) {
        return message.message().properties().getOrDefault(mode.fairHeader(), "");
    }

    /** Returns whether the previous lease of any message has expired. */
    boolean followsExpiredLease() {
        return followsExpiredLease;
    }

    /** Returns whether any message has an expiry time. */
    boolean mayExpire() {
        return mayExpire;
    }

    /** Estimates how many fair keys share this batch, from the share of the most frequent one in its first messages. */
    int fairKeyCount() {
        List<HeldMessage> sample = messages.subList(0, Math.min(SAMPLED_MAX, messages.size()));
        Map<String, Integer> counts = new HashMap<>();
        sample.forEach(each -> counts.merge(fairKeyOf(each), 1, Integer::sum));
        return sample.size() / Collections.max(counts.values());
    }

    synchronized long contentBytes() {
        return contentBytes;
    }

    /** Marks one message as finished. Returns whether to call {@link #dropFinished} now. */
    boolean finish(HeldMessage message) {
        message.setFinished();
        return openCount.decrementAndGet() <= shrinkAtCount;
    }

    boolean isFinished() {
        return openCount.get() == 0;
    }

    /** Returns the bytes that this has freed. */
    synchronized long dropFinished() {
        int open = openCount.get();
        if (open > shrinkAtCount) {
            return 0;
        }
        List<HeldMessage> left = new ArrayList<>(open);
        long bytes = 0;
        for (HeldMessage each : open == 0 ? List.<HeldMessage>of() : messages) {
            if (!each.isFinished()) {
                left.add(each);
                bytes += each.message().contentBytes();
            }
        }
        long freedBytes = contentBytes - bytes;
        messages = left;
        contentBytes = bytes;
        shrinkAtCount = bytes > KEPT_BYTES_MAX ? left.size() / 2 : 0;
        return freedBytes;
    }
}
