package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;
import static java.util.stream.Collectors.groupingBy;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What a site and its standby promise. A planned switch needs no rule of its own, because no rule excuses it. */
final class SiteRules {
    /** The first 2 s are the margin of the promotion's time. The rest is for a round on a busy machine. */
    private static final long WINDOW_MICROS = 7 * SECOND_MICROS;

    /** No round is written while a shard has no leader. */
    private static final long ELECTION_MICROS = 10 * SECOND_MICROS;

    /** A site looks for its fence once a second. */
    private static final long FENCE_MICROS = 10 * SECOND_MICROS;

    private SiteRules() {}

    static Stream<Violation> lossWindow(History history) {
        return history.stream(Type.LOST_SITE).flatMap(loss -> {
            Optional<Operation> cause = history.stream(Type.DOWNTIME, Type.STORE_OUTAGE)
                    .filter(outage -> outage.overlaps(loss.startMicros(), loss.endMicros()))
                    .min(Comparator.comparingLong(Operation::startMicros));
            long causeMicros = cause.map(Operation::startMicros).orElse(loss.endMicros());
            boolean hasElection =
                    new Impact(history, Operation.ANY_SHARD, loss.startMicros(), causeMicros).hasElection();
            return causeMicros - loss.startMicros() > WINDOW_MICROS + (hasElection ? ELECTION_MICROS : 0)
                    ? Stream.of(Violation.of(
                            "the standby lacked more than the last seconds",
                            cause.stream().toList(),
                            loss))
                    : Stream.empty();
        });
    }

    static Stream<Violation> tail(History history) {
        return history.stream(Type.LOST_SITE)
                .filter(loss -> history.stream(Type.TAIL).anyMatch(tail -> tail.isOk() && loss.precedes(tail)))
                .flatMap(loss -> history.discarded().stream()
                        .filter(send -> send.type() == Type.SEND && send.overlaps(loss.startMicros(), loss.endMicros()))
                        .filter(send -> isMissing(history, send))
                        .map(send -> Violation.of("an acknowledged message is missing after the tail", loss, send)));
    }

    private static boolean isMissing(History history, Operation send) {
        if (history.hasTrait(send.topic(), Trait.RETAINED_UNTIL_CONSUMED)) {
            return history.ofMessage(Type.DELIVER, send.id()).isEmpty();
        }
        return history.ofMessage(Type.CANCEL, send.id()).stream().allMatch(Operation::isFailed)
                && history.finalRead(send.topic())
                        .filter(read -> !StorageRules.mayBeRemoved(history, send, read))
                        .filter(read -> history.ofMessage(Type.STORED, send.id()).stream()
                                .noneMatch(stored -> stored.key().equals(read.key())))
                        .isPresent();
    }

    /** A transaction whose records the old site has stored is over at the promotion, so a read has all or none. */
    static Stream<Violation> splitTransactions(History history) {
        return history.stream(Type.LOST_SITE)
                .flatMap(loss -> history.stream(Type.READ)
                        .filter(read -> read.isOk() && read.value() == 0 && loss.precedes(read))
                        .flatMap(read -> {
                            Set<String> stored = StorageRules.ids(history.results(read));
                            return history.ofTopic(Type.TRANSACTIONAL_SEND, read.topic()).stream()
                                    .collect(groupingBy(Operation::key))
                                    .values()
                                    .stream()
                                    .filter(sends ->
                                            sends.stream().allMatch(send -> send.endMicros() < loss.endMicros()))
                                    .filter(sends -> sends.stream()
                                                    .map(send -> stored.contains(send.id()))
                                                    .distinct()
                                                    .count()
                                            > 1)
                                    .map(sends ->
                                            Violation.of("the new site has a part of a transaction", sends, read));
                        }));
    }

    static Stream<Violation> singleSite(History history) {
        return overlappingProbes(history)
                .filter(probe -> history.stream(Type.STORE_OUTAGE)
                        .filter(outage -> outage.actor().equals(probe.actor())
                                && outage.key().isEmpty())
                        .noneMatch(cut -> cut.overlaps(probe.startMicros() - FENCE_MICROS, probe.endMicros())))
                .map(probe -> Violation.of("a replaced site acknowledged a send", probe));
    }

    /** Returns the probes that a site has acknowledged although its successor had acknowledged one before. */
    static Stream<Operation> overlappingProbes(History history) {
        List<Operation> acknowledged =
                history.stream(Type.PROBE).filter(Operation::isOk).toList();
        return acknowledged.stream()
                .filter(probe -> acknowledged.stream()
                        .anyMatch(newer -> newer.value() > probe.value() && newer.precedes(probe)));
    }

    /** Only until a promotion begins, which may fence the site. */
    static Stream<Violation> storeOutages(History history) {
        return history.stream(Type.STORE_OUTAGE)
                .flatMap(outage -> history.stream(Type.PROBE)
                        .filter(probe -> !probe.isOk() && probe.endMicros() != Operation.NEVER)
                        .filter(probe -> probe.actor().equals(outage.actor())
                                && outage.overlaps(probe.startMicros(), probe.endMicros()))
                        .filter(probe -> history.stream(Type.PROBE)
                                .noneMatch(newer ->
                                        newer.value() > probe.value() && newer.startMicros() < probe.endMicros()))
                        .filter(probe -> !new Impact(
                                        history, Operation.ANY_SHARD, probe.startMicros(), probe.endMicros())
                                .isAnyRouteImpaired(probe.machine()))
                        .map(probe ->
                                Violation.of("an outage of the backup destination stopped a send", outage, probe)));
    }

    /** Returns whether the old site may have stored one attempt of the send, and the new site another. */
    static boolean mayReachBothSites(History history, Operation send) {
        return history.stream(Type.LOST_SITE).anyMatch(loss -> send.overlaps(loss.endMicros(), loss.endMicros()));
    }

    /**
     * Returns whether the step's transaction may have committed only at a lost site, whose tail then has its records.
     */
    static boolean mayBeInTail(History history, Operation step) {
        return history.stream(Type.LOST_SITE)
                .anyMatch(loss -> history.ofKey(Type.COMMIT, step.key()).stream()
                        .anyMatch(commit -> commit.overlaps(loss.startMicros(), loss.endMicros())));
    }
}
