package io.ternmq.broker.access;

import io.ternmq.broker.account.Authorizer;
import io.ternmq.broker.claim.Connection;
import io.ternmq.broker.member.Member;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.record.HalfMessage;
import io.ternmq.broker.transaction.HalfMessageCopier;
import io.ternmq.broker.transaction.TransactionQuestion;
import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends transaction checks to producers of any protocol. Only the producer that sent the half message knows whether
 * its local transaction is still running, so it alone is checked. Other producers of its group are checked, in
 * rotation, only after it has been offline for two consecutive checks. A check that cannot be sent, because no
 * producer is connected or too much is in flight, is skipped until the next interval. Thread-safe.
 */
public final class ProducerQuestions implements TransactionQuestion {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerQuestions.class);
    /** Limit on the bytes of checks waiting to be written. A single check may exceed it. */
    static final long WAITING_BYTES_MAX = 8L * 1024 * 1024;

    private final LogReader log;
    private final Membership membership;
    private final Authorizer authorizer;
    private final Readers readers;
    private final RateLimitedLog complaints;
    private final List<QuestionCourier> couriers = new CopyOnWriteArrayList<>();
    private final AtomicLong waitingBytes = new AtomicLong();

    private final AwayPreparers preparers = new AwayPreparers();
    private final EpochClock clock;

    private record Addressee(Member member, QuestionCourier courier) {
        Connection connection() {
            return member.connection();
        }
    }

    ProducerQuestions(LogReader log, Membership membership, Authorizer authorizer, Readers readers, EpochClock clock) {
        this.authorizer = authorizer;
        this.log = log;
        this.membership = membership;
        this.readers = readers;
        this.clock = clock;
        this.complaints = new RateLimitedLog(LOG, clock);
    }

    public void askThrough(QuestionCourier courier) {
        couriers.add(courier);
    }

    @Override
    public void ask(HalfMessage half) {
        if (!readers.submit(scratch -> ask(half, scratch))) {
            complain(half, "too many reads are queued");
        }
    }

    private void ask(HalfMessage half, ReadScratch scratch) {
        List<Addressee> producers = reachable(half);
        if (producers.isEmpty()) {
            complain(half, "none of its producers is connected");
            return;
        }
        HalfMessageCopier.Question question = new HalfMessageCopier(log, scratch).question(half);
        if (question == null) {
            complain(half, "the half message cannot be read at position " + half.position());
            return;
        }
        // any client can claim to be in the group, and the check carries the whole message
        String topic = question.message().topic();
        Addressee producer = choose(
                producers.stream()
                        .filter(each -> authorizer.mayDeliverTransactionCheck(
                                each.member().principal(), topic))
                        .toList(),
                half,
                question);
        if (producer == null) {
            complain(half, "the original producer is offline; others are checked only if it stays offline");
        } else if (waitingBytes.get() > WAITING_BYTES_MAX || !producer.courier().hasRoom(producer.connection())) {
            complain(half, "its producers are reading too slowly");
        } else {
            ask(producer, half, question.bytes());
        }
    }

    /** Returns the producer to check, or null to skip this check. */
    private @Nullable Addressee choose(
            List<Addressee> producers, HalfMessage half, HalfMessageCopier.Question question) {
        String address = question.message().bornHost().toString();
        for (Addressee producer : producers) {
            if (producer.member().clientId().equals(question.preparedBy())
                    || producer.member().connection().remoteAddress().equals(address)) {
                preparers.isThere(question.preparedBy(), address);
                return producer;
            }
        }
        long nowMs = clock.time();
        boolean hasGone = preparers.hasGone(question.preparedBy(), address, nowMs, half.nextCheckMs() - nowMs);
        return hasGone && !producers.isEmpty()
                ? producers.get((int) ((half.offset() + half.checks()) % producers.size()))
                : null;
    }

    private void ask(Addressee producer, HalfMessage half, byte[] message) {
        Runnable told = () -> waitingBytes.addAndGet(-message.length);
        boolean taken = false;
        waitingBytes.addAndGet(message.length);
        try {
            producer.courier().ask(producer.connection(), half, message, told);
            taken = true;
        } finally {
            if (!taken) {
                told.run();
            }
        }
    }

    private List<Addressee> reachable(HalfMessage half) {
        return membership.producers(half.producerGroup()).stream()
                .flatMap(member -> couriers.stream()
                        .filter(courier -> courier.reaches(member.connection()))
                        .map(courier -> new Addressee(member, courier)))
                .toList();
    }

    private void complain(HalfMessage half, String why) {
        complaints.warn(
                "transaction check",
                "Skipped a transaction check for the producer group '" + half.producerGroup()
                        + "': " + why);
    }
}
