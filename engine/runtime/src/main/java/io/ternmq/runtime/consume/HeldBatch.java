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

    private final Engine engine;
    private final GroupMember member;
    private final List<HeldMessage> messages;
    private final CallsInFlight settlements;
    private final DeliveryMode mode;
    private final long receivedNs;
    private final long contentBytes;
    private final boolean mayExpire;
    private final boolean followsExpiredLease;
    private final AtomicInteger openCount;

    HeldBatch(
            Engine engine,
            GroupMember member,
            List<LeasedMessage> leases,
            DeliveryMode mode,
            CallsInFlight settlements) {
        this.settlements = settlements;
        this.engine = engine;
        this.member = member;
        this.mode = mode;
        this.receivedNs = engine.nanoTime();
        messages = new ArrayList<>(leases.size());
        long bytes = 0;
        boolean hasExpiry = false;
        boolean hasExpiredLease = false;
        for (LeasedMessage lease : leases) {
            messages.add(new HeldMessage(lease, this));
            bytes += lease.message().contentBytes();
            hasExpiry |= lease.message().expiresAtMs() != MessageExpiry.NEVER;
            hasExpiredLease |= lease.expiry() != LeaseExpiry.NONE;
        }
        contentBytes = bytes;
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

    long contentBytes() {
        return contentBytes;
    }

    /** Marks one message as finished and returns whether it was the last. */
    boolean release() {
        return openCount.decrementAndGet() == 0;
    }
}
