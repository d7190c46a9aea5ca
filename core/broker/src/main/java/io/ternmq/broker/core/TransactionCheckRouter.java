package io.ternmq.broker.core;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.account.Authorizer;
import io.ternmq.broker.member.Membership;
import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.member.DuplexConnection;
import io.ternmq.protocol.member.Member;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.transaction.HalfMessageCopier;
import io.ternmq.shard.transaction.TransactionCheckHook;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends transaction checks to producers of any protocol. Only the producer that sent the half message knows whether
 * its local transaction is still running, so the check normally goes to that producer alone. Once that producer has
 * been offline for two consecutive checks, the other producers of its group are asked in rotation.
 *
 * <p>A check that cannot be sent, because no producer is connected or too many checks are waiting to be written, is
 * skipped until the next interval. Thread-safe.
 */
public final class TransactionCheckRouter implements TransactionCheckHook {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionCheckRouter.class);
    /** Limit on the bytes of checks waiting to be written. A single check may exceed it. */
    static final long WAITING_BYTES_MAX = LimitKind.TRANSACTION_CHECKS.max();

    private final LogReader log;
    private final Membership membership;
    private final Authorizer authorizer;
    private final Readers readers;
    private final RateLimitedLog warnings;

    private final AtomicLong waitingBytes = new AtomicLong();

    private final OfflineProducers offlineProducers = new OfflineProducers();
    private final MissedChecks missed = new MissedChecks();
    private final EpochClock clock;
    private final Limit limit;

    private record Target(Member member, DuplexConnection connection) {}

    TransactionCheckRouter(
            LogReader log,
            Membership membership,
            Authorizer authorizer,
            Readers readers,
            EpochClock clock,
            Limit limit) {
        this.limit = limit;
        this.authorizer = authorizer;
        this.log = log;
        this.membership = membership;
        this.readers = readers;
        this.clock = clock;
        this.warnings = new RateLimitedLog(LOG, clock);
    }

    @Override
    public void send(HalfMessage half) {
        submit(half, false);
    }

    /** Sends the checks that found no producer, so that one that reconnects need not wait for the next interval. */
    void onProducerJoined(String group) {
        missed.take(group, clock.time()).forEach(half -> submit(half, true));
    }

    private void submit(HalfMessage half, boolean isRepeat) {
        if (!readers.submit(scratch -> ask(half, isRepeat, scratch))) {
            logSkipped(half, "too many reads are queued");
        }
    }

    private void ask(HalfMessage half, boolean isRepeat, ReadScratch scratch) {
        List<Target> producers = reachable(half);
        if (producers.isEmpty()) {
            logSkipped(half, "none of its producers is connected");
            missed.add(half);
            if (!reachable(half).isEmpty()) { // one has joined just now
                onProducerJoined(half.producerGroup());
            }
            return;
        }
        HalfMessageCopier.CheckRequest check = new HalfMessageCopier(log, scratch).checkRequest(half);
        if (check == null) {
            logSkipped(half, "the half message cannot be read at position " + half.position());
            return;
        }
        // any client can claim to be in the group, and the check carries the whole message
        String topic = check.message().topic();
        Target producer = choose(
                producers.stream()
                        .filter(each -> authorizer.mayDeliverTransactionCheck(
                                each.member().principal(), topic))
                        .toList(),
                half,
                check,
                isRepeat);
        if (producer == null) {
            logSkipped(half, "the original producer is offline; others are checked only if it stays offline");
            missed.add(half);
        } else if (waitingBytes.get() > WAITING_BYTES_MAX
                || !producer.connection().isWritable()) {
            limit.hit(producer.member().clientId());
            logSkipped(half, "its producers are reading too slowly");
        } else {
            missed.remove(half);
            ask(producer, half, check.bytes());
        }
    }

    /** Returns the producer to check, or null to skip this check. */
    private @Nullable Target choose(
            List<Target> producers, HalfMessage half, HalfMessageCopier.CheckRequest check, boolean isRepeat) {
        String address = check.message().bornHost().toString();
        for (Target producer : producers) {
            if (producer.member().clientId().equals(check.preparedBy())
                    || producer.member().connection().remoteAddress().equals(address)) {
                offlineProducers.markOnline(check.preparedBy(), address);
                return producer;
            }
        }
        if (isRepeat) {
            return null; // only the regular checks measure how long the original producer has been offline
        }
        long nowMs = clock.time();
        boolean hasGone = offlineProducers.hasGone(check.preparedBy(), address, nowMs, half.nextCheckMs() - nowMs);
        return hasGone && !producers.isEmpty()
                ? producers.get((int) ((half.offset() + half.checks()) % producers.size()))
                : null;
    }

    private void ask(Target producer, HalfMessage half, byte[] message) {
        Runnable onWritten = () -> waitingBytes.addAndGet(-message.length);
        boolean accepted = false;
        waitingBytes.addAndGet(message.length);
        try {
            producer.connection().sendCheck(half.id(), half.offset(), message, onWritten);
            accepted = true;
        } finally {
            if (!accepted) {
                onWritten.run();
            }
        }
    }

    private List<Target> reachable(HalfMessage half) {
        return membership.producers(half.producerGroup()).stream()
                .filter(member -> member.connection() instanceof DuplexConnection
                        && member.connection().isOpen())
                .map(member -> new Target(member, (DuplexConnection) member.connection()))
                .toList();
    }

    private void logSkipped(HalfMessage half, String reason) {
        warnings.warn(
                "transaction check",
                "Skipped a transaction check for the producer group '" + half.producerGroup() + "': " + reason);
    }
}
