package io.ternmq.checker.rule;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Type;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A state in which a rule can fail. Every run counts them all, and must reach those that its scenario names. */
public enum Goal {
    /** An election after the first fault. */
    FAILOVER,
    CRASH_POINT,
    /** The coordinator died between a decision and its markers. */
    COORDINATOR_CRASH,
    /** The leader of another shard did. */
    PARTICIPANT_CRASH,
    /** A leader's clock jumped. */
    WRONG_CLOCK,
    /** A send began while there was no quorum. */
    SEND_WITHOUT_QUORUM,
    /** A send was acknowledged during an upgrade. */
    SEND_DURING_UPGRADE,
    /** A failover or a restore discarded commits. */
    LOST_COMMITS,
    RESTORED_MESSAGE,
    /** A burst was acknowledged. */
    BURST,
    /** An offset was committed, and read from the shard's next leader. */
    RECOVERED_OFFSET,
    /** An abandoned message was delivered again. */
    EXPIRED_LEASE,
    DEAD_LETTER,
    DELAYED_DELIVERY,
    CANCELLATION,
    LANE_DELIVERY,
    /** A user tried to send after a revocation had taken effect. */
    REVOKED_SEND,
    /** A topic was purged or deleted. */
    REMOVAL,
    PARTITION_CHANGE,
    /** A read found that retention had deleted a message. */
    EXPIRY,
    /** So much was overwritten that a segment must be freed. */
    SURPLUS_SEGMENT,
    /** A segment was deleted while an older one stayed. */
    FREED_MIDDLE_SEGMENT,
    /** A group handled a message of a compressed batch. */
    COMPRESSED_BATCH,
    /** A transaction with a send committed while a server was down. */
    COMMIT_WITHOUT_SERVER,
    /** An instance with a wrong secret committed a send. */
    COMMIT_WITH_WRONG_SECRET,
    /** A second application committed a send in the same outbox tables. */
    SECOND_APPLICATION,
    /** The list of problems named a fault. */
    NAMED_FAULT,
    PLANNED_SWITCH,
    /** A message that only a lost site had was appended to the new site. */
    RECOVERED_TAIL,
    /** A site that was cut off acknowledged a send after its successor had. */
    TWO_ACTIVE_SITES;

    static Stream<Violation> violations(History history) {
        return missing(history).stream().map(goal -> Violation.of("the run never reached " + goal));
    }

    public static List<Goal> missing(History history) {
        return history.stream(Type.GOAL)
                .map(goal -> valueOf(goal.key()))
                .filter(goal -> goal.count(history) == 0)
                .toList();
    }

    /** Returns how often the run reached each state, without those that it never reached. */
    public static Map<Goal, Long> counts(History history) {
        Map<Goal, Long> counts = new EnumMap<>(Goal.class);
        Stream.of(values()).forEach(goal -> counts.put(goal, goal.count(history)));
        counts.values().removeIf(count -> count == 0);
        return counts;
    }

    private long count(History history) {
        return switch (this) {
            case FAILOVER ->
                count(
                        history,
                        Type.ELECTION,
                        election -> history.stream(Type.FAULT)
                                .anyMatch(fault -> fault.startMicros() < election.startMicros()));
            case CRASH_POINT -> history.all(Type.CRASH_POINT).size();
            case COORDINATOR_CRASH ->
                history.ofKey(Type.DECISION_CRASH, "coordinator").size();
            case PARTICIPANT_CRASH ->
                history.ofKey(Type.DECISION_CRASH, "participant").size();
            case WRONG_CLOCK ->
                count(
                        history,
                        Type.CLOCK_JUMP,
                        jump -> new Impact(history, Operation.ANY_SHARD, jump.startMicros(), jump.endMicros())
                                .leaders()
                                .contains(jump.actor()));
            case SEND_WITHOUT_QUORUM -> count(history, Type.SEND, send -> beginsIn(send, history.all(Type.NO_QUORUM)));
            case SEND_DURING_UPGRADE ->
                count(history, Type.SEND, send -> send.isOk() && beginsIn(send, history.ofKey(Type.FAULT, "upgrade")));
            case LOST_COMMITS -> history.all(Type.LOST_COMMITS).size();
            case RESTORED_MESSAGE -> history.all(Type.RESTORED).size();
            case BURST -> count(history, Type.BURST, Operation::isOk);
            case RECOVERED_OFFSET -> count(history, Type.OFFSET_FETCH, fetch -> isRecovered(history, fetch));
            case EXPIRED_LEASE ->
                count(
                        history,
                        Type.DELIVER,
                        lease -> lease.outcome() == Outcome.UNKNOWN
                                && DeliveryRules.redeliveries(history, lease).count() > 1);
            case DEAD_LETTER -> history.all(Type.DEAD_LETTER).size();
            case DELAYED_DELIVERY ->
                count(
                        history,
                        Type.SEND,
                        send -> send.value() > 0
                                && !history.ofMessage(Type.DELIVER, send.id()).isEmpty());
            case CANCELLATION -> count(history, Type.CANCEL, Operation::isOk);
            case LANE_DELIVERY ->
                count(history, Type.DELIVER, delivery -> !delivery.key().isEmpty());
            case REVOKED_SEND ->
                count(
                        history,
                        Type.SEND,
                        send -> history.ofKey(Type.REVOKE, send.actor()).stream()
                                .anyMatch(revocation -> revocation.isOk()
                                        && send.startMicros() - revocation.endMicros() > AccessRules.SPREAD_MICROS));
            case REMOVAL ->
                count(history, Type.PURGE, Operation::isOk) + count(history, Type.DELETE_TOPIC, Operation::isOk);
            case PARTITION_CHANGE -> count(history, Type.SET_PARTITIONS, Operation::isOk);
            case EXPIRY -> count(history, Type.READ, read -> showsExpiry(history, read));
            case FREED_MIDDLE_SEGMENT ->
                history.stream(Type.LOG_GAP)
                        .map(gap -> gap.key() + " " + gap.value())
                        .distinct()
                        .count();
            case COMMIT_WITHOUT_SERVER ->
                count(
                        history,
                        Type.JOINED_SEND,
                        send -> send.isOk()
                                && history.stream(Type.DOWNTIME)
                                        .anyMatch(down -> down.actor().startsWith("node")
                                                && down.startMicros() < send.startMicros()
                                                && send.endMicros() < down.endMicros()));
            case COMMIT_WITH_WRONG_SECRET -> commitsOf(history, "app3");
            case SECOND_APPLICATION -> commitsOf(history, "payroll");
            case NAMED_FAULT -> count(history, Type.LASTING_FAULT, fault -> ProblemRules.isNamed(history, fault));
            case PLANNED_SWITCH -> history.all(Type.PLANNED_SWITCH).size();
            case RECOVERED_TAIL ->
                history.stream(Type.TAIL).mapToLong(Operation::value).sum();
            case TWO_ACTIVE_SITES -> SiteRules.overlappingProbes(history).count();
            case SURPLUS_SEGMENT -> SpaceRules.surplusSegments(history);
            case COMPRESSED_BATCH ->
                BatchCoverage.countsByGroup(history).values().stream()
                        .mapToLong(Long::longValue)
                        .sum();
        };
    }

    private static long count(History history, Type type, Predicate<Operation> selection) {
        return history.stream(type).filter(selection).count();
    }

    private static long commitsOf(History history, String machine) {
        return count(
                history, Type.JOINED_SEND, send -> send.isOk() && send.machine().equals(machine));
    }

    private static boolean beginsIn(Operation send, List<Operation> periods) {
        return periods.stream().anyMatch(period -> period.overlaps(send.startMicros(), send.startMicros()));
    }

    private static boolean isRecovered(History history, Operation fetch) {
        return OffsetRules.commits(history, fetch)
                .filter(commit -> commit.precedes(fetch) && commit.offset() == fetch.offset())
                .anyMatch(commit ->
                        new Impact(history, fetch.shard(), commit.endMicros(), fetch.endMicros()).hasNewLeader());
    }

    private static boolean showsExpiry(History history, Operation read) {
        return read.isOk()
                && StorageRules.retention(history, read.topic()) > 0
                && history.ofTopic(Type.SEND, read.topic()).stream()
                                .filter(send -> send.precedes(read))
                                .count()
                        > history.results(read).size();
    }
}
