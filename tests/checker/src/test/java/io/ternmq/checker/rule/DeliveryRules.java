package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What a group receives. */
final class DeliveryRules {
    /** A database queue may lose the acknowledgements of the five seconds before a crash, and a server of one. */
    private static final long DATABASE_UNSAVED_MICROS = 5 * SECOND_MICROS;

    /** A database queue computes deadlines from an estimate of the database's time. */
    private static final long CLOCK_ERROR_MICROS = SECOND_MICROS / 10;

    private static final long CLOCK_SAMPLE_MICROS = 3 * SECOND_MICROS;

    /** A cluster stores the deadlines of leases that are half a second old, once a second. */
    private static final long PROVISIONAL_MICROS = 3 * SECOND_MICROS / 2;

    private static final long FAILOVER_GRACE_MICROS = 2 * SECOND_MICROS;

    private DeliveryRules() {}

    static Stream<Violation> atLeastOnce(History history) {
        return history.subscriptions().stream().flatMap(group -> {
            Set<String> stored = history.finalRead(group.topic())
                    .map(read -> StorageRules.ids(history.results(read)))
                    .orElse(Set.of());
            Set<String> reported = new HashSet<>();
            return Stream.of(Type.SEND, Type.PREPARE, Type.JOINED_SEND, Type.TRANSACTIONAL_SEND, Type.POSTING)
                    .flatMap(type -> history.ofTopic(type, group.topic()).stream())
                    .filter(send -> RoutingRules.matches(group, send))
                    .filter(send -> stored.contains(send.id()) || isVisibleAtOnce(send))
                    .filter(send -> history.deliveries(group.group(), send.id()).stream()
                            .noneMatch(Operation::isOk))
                    .filter(send -> isOwed(history, group, send) && reported.add(send.id()))
                    .map(send -> Violation.of(
                            "the group " + group.group() + " never handled a message",
                            history.deliveries(group.group(), send.id()),
                            send));
        });
    }

    static boolean isVisibleAtOnce(Operation send) {
        return send.type() == Type.SEND && send.isOk() && send.value() == 0;
    }

    /** Other groups start at the next message of each partition. They have done so before the first fault. */
    static boolean isOwed(History history, Operation group, Operation send) {
        return Trait.FROM_EARLIEST.isIn(group)
                || history.stream(Type.FAULT).limit(1).anyMatch(first -> first.startMicros() < send.startMicros());
    }

    static Stream<Violation> leases(History history) {
        return history.subscriptions().stream()
                .filter(group -> group.value() > 0)
                .flatMap(group -> Stream.concat(
                        history.ofTopic(Type.ACK, group.topic()).stream()
                                .filter(ack -> ack.isOk() && ack.group().equals(group.group()))
                                .flatMap(ack -> afterAck(history, ack)),
                        history.ofTopic(Type.DELIVER, group.topic()).stream()
                                .filter(lease -> lease.outcome() == Outcome.UNKNOWN
                                        && lease.group().equals(group.group()))
                                .flatMap(lease -> duringLease(history, lease, group.value()))));
    }

    private static long unsavedMicros(History history) {
        return Impact.isInDatabase(history) ? DATABASE_UNSAVED_MICROS : SECOND_MICROS;
    }

    private static Stream<Violation> afterAck(History history, Operation ack) {
        return redeliveries(history, ack)
                .filter(ack::precedes)
                .filter(again -> !mayBeUnsaved(history, ack, again)
                        && !areCommitsLost(history, ack, again)
                        && !mayBePrefetched(history, ack, again))
                .map(again -> Violation.of("an acknowledged message was delivered again", ack, again));
    }

    /** In a database, a process can lose its partitions without a crash. */
    private static boolean mayBeUnsaved(History history, Operation change, Operation again) {
        return new Impact(history, change.shard(), change.startMicros(), change.endMicros() + unsavedMicros(history))
                        .isImpaired()
                && (Impact.isInDatabase(history)
                        || new Impact(history, change.shard(), change.startMicros(), again.endMicros()).hasNewLeader());
    }

    /** A share consumer fetches ahead, so a fault can hold up a record until its lease has expired. */
    private static boolean mayBePrefetched(History history, Operation ack, Operation again) {
        return history.subscriptions().stream()
                        .anyMatch(group -> group.group().equals(ack.group()) && Trait.SHARE_GROUP.isIn(group))
                && new Impact(history, ack.shard(), ack.startMicros(), ack.endMicros()).isImpaired(again.machine());
    }

    /**
     * A standby has the groups' progress of the same moment as the messages, so its promotion undoes nothing earlier.
     */
    static boolean areCommitsLost(History history, Operation first, Operation again) {
        return history.stream(Type.LOST_COMMITS)
                        .anyMatch(failover -> failover.overlaps(first.startMicros(), again.endMicros()))
                || history.stream(Type.LOST_SITE)
                        .anyMatch(loss -> loss.overlaps(first.startMicros(), first.endMicros()));
    }

    /** Responses can overtake each other, so either lease may be the first. */
    private static Stream<Violation> duringLease(History history, Operation lease, long leaseMicros) {
        return redeliveries(history, lease)
                .filter(again -> again.endMicros() > lease.endMicros())
                .filter(again ->
                        isEarly(history, lease, again, leaseMicros) && isEarly(history, again, lease, leaseMicros))
                .filter(again -> !areCommitsLost(history, lease, again))
                .filter(again -> !mayBeForgotten(history, lease, again))
                .map(again -> Violation.of("a leased message was delivered again", lease, again));
    }

    /** Returns whether a lease may have ended by the end of a later operation. */
    static boolean mayHaveEnded(History history, Operation lease, Operation later, long leaseMicros) {
        return !isEarly(history, lease, later, leaseMicros)
                || areCommitsLost(history, lease, later)
                || mayBeForgotten(history, lease, later);
    }

    /** A standalone server's leases survive its crash. A cluster ends the newest ones soon after a failover. */
    private static boolean mayBeForgotten(History history, Operation lease, Operation again) {
        var untilAgain = new Impact(history, lease.shard(), lease.startMicros(), again.endMicros());
        if (Impact.isInDatabase(history)) {
            return untilAgain.isImpaired();
        }
        return untilAgain.hasElection()
                && again.endMicros() - lease.startMicros() > FAILOVER_GRACE_MICROS
                && new Impact(history, lease.shard(), lease.startMicros(), lease.endMicros() + PROVISIONAL_MICROS)
                        .isImpaired();
    }

    private static boolean isEarly(History history, Operation lease, Operation next, long leaseMicros) {
        return lease.startMicros() + leaseMicros - next.endMicros()
                > clockErrorMicros(history, lease.shard(), lease.startMicros(), next.endMicros());
    }

    /** Returns how much too soon a deadline may pass. A database's processes read its clock only now and then. */
    static long clockErrorMicros(History history, int shard, long fromMicros, long toMicros) {
        long sampledMicros = fromMicros;
        if (Impact.isInDatabase(history)) {
            sampledMicros -= new Impact(history, shard, fromMicros - CLOCK_SAMPLE_MICROS, fromMicros).isImpaired()
                    ? Recovery.LIMIT_MICROS
                    : CLOCK_SAMPLE_MICROS;
        }
        return CLOCK_ERROR_MICROS + new Impact(history, shard, sampledMicros, toMicros).skippedMicros();
    }

    /** Leaves out other copies of the message, such as a resent dead letter. */
    static Stream<Operation> redeliveries(History history, Operation first) {
        if (first.offset() < 0) {
            return Stream.empty();
        }
        return history.deliveries(first.group(), first.id()).stream()
                .filter(again -> again.partition().equals(first.partition()) && again.offset() == first.offset())
                .filter(again -> !Resends.maySeparate(history, first, again));
    }

    static Stream<Violation> shareOffsets(History history) {
        return history.subscriptions().stream()
                .filter(Trait.SHARE_GROUP::isIn)
                .flatMap(group -> history.ofTopic(Type.SEND, group.topic()).stream()
                        .filter(send -> send.isOk() && send.offset() >= 0)
                        .flatMap(send -> history.deliveries(group.group(), send.id()).stream()
                                .filter(delivery -> !delivery.partition().equals(send.partition())
                                        || delivery.offset() != send.offset())
                                .map(delivery -> Violation.of(
                                        "a share consumer got a record at another offset", send, delivery))));
    }

    static Stream<Violation> attemptLimit(History history) {
        return history.stream(Type.DEAD_LETTER).flatMap(letter -> {
            List<Operation> sends = history.sendsOf(letter.id());
            if (sends.size() != 1 || !sends.get(0).isOk()) {
                return Stream.empty();
            }
            List<Operation> before = history.deliveries(letter.group(), letter.id()).stream()
                    .filter(attempt -> attempt.isFailed() && attempt.endMicros() < letter.endMicros())
                    .toList();
            return before.size() != letter.value()
                            && !mayMiscount(history, sends.get(0), letter, before.size() < letter.value())
                    ? Stream.of(Violation.of(
                            "a message became a dead letter after " + before.size() + " attempts", before, letter))
                    : Stream.empty();
        });
    }

    /** A delivery that is lost on its way still counts. A new leader may repeat one, and each copy has its own. */
    private static boolean mayMiscount(History history, Operation send, Operation letter, boolean areTooFew) {
        var impact = new Impact(history, send.shard(), send.startMicros(), letter.endMicros());
        if (areTooFew) {
            return impact.skippedMicros() > 0
                    || history.stream(Type.SUBSCRIBE)
                            .filter(member -> member.group().equals(letter.group()))
                            .anyMatch(member -> impact.isAnyRouteImpaired(member.machine()));
        }
        // A consumer that reads by offset repeats an attempt itself if it cannot report the failure.
        return Retries.isSlow(send)
                || impact.hasClosedConnections()
                || impact.skippedMicros() > 0
                || impact.isImpaired(history.deliveries(letter.group(), letter.id()).stream()
                        .map(Operation::machine)
                        .toArray(String[]::new));
    }
}
