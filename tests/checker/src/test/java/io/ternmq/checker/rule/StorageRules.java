package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What a topic holds after a send. */
final class StorageRules {
    /** During a failover, the deposed leader may serve reads for a part of the election timeout. */
    private static final long LEADER_OVERLAP_MICROS = 2 * SECOND_MICROS;

    /** A server takes a smaller step of its clock for an adjustment by NTP. */
    private static final long SLEW_MICROS = SECOND_MICROS;

    private static final long DOWNTIME_MICROS_MAX = 60 * SECOND_MICROS;
    private static final long STARTUP_MICROS = 5 * SECOND_MICROS;

    private StorageRules() {}

    static Stream<Violation> durability(History history) {
        return history.stream(Type.READ)
                .filter(read -> read.isOk() && !history.hasTrait(read.topic(), Trait.RETAINED_UNTIL_CONSUMED))
                .filter(read -> !history.hasTrait(read.topic(), Trait.COMPACTED))
                .flatMap(read -> {
                    Set<String> ids = ids(history.results(read));
                    return history.ofTopic(Type.SEND, read.topic()).stream()
                            .filter(send -> send.precedes(read) && send.value() == 0 && !ids.contains(send.id()))
                            .filter(send -> !mayBeRemoved(history, send, read))
                            .map(send -> Violation.of("an acknowledged message is missing", send, read));
                });
    }

    /** A repeated id may be acknowledged for its first send. */
    static Stream<Violation> quorum(History history) {
        return history.stream(Type.NO_QUORUM)
                .flatMap(period -> history.stream(Type.SEND, Type.PREPARE, Type.TRANSACTIONAL_SEND)
                        .filter(send -> send.isOk() && send.endMicros() <= period.endMicros())
                        .filter(send -> history.sendsOf(send.id()).get(0).startMicros() >= period.startMicros())
                        .map(send -> Violation.of("a send was acknowledged without a quorum", period, send)));
    }

    static Set<String> ids(List<Operation> operations) {
        return operations.stream().map(Operation::id).collect(toSet());
    }

    static boolean mayBeRemoved(History history, Operation send, Operation read) {
        long retention = retention(history, send.topic());
        boolean mayBeExpired = retention > 0
                && read.endMicros() - send.startMicros() + unnoticedJumpMicros(history, send, read) > retention;
        return mayBeExpired
                || AdminRules.removals(history, send.topic())
                        .anyMatch(removal -> !removal.isFailed()
                                && !removal.precedes(send)
                                && removal.startMicros() < read.endMicros());
    }

    /**
     * A running leader notices a step of its clock. A new one takes a short step for downtime, which ages messages, and a
     * database queue has only the database's clock.
     */
    private static long unnoticedJumpMicros(History history, Operation send, Operation read) {
        return new Impact(history, send.shard(), send.startMicros(), read.endMicros())
                .clockJumps()
                .mapToLong(jump -> {
                    long micros = Math.abs(jump.value()) * SECOND_MICROS;
                    if (Impact.isInDatabase(history)) {
                        return micros;
                    }
                    // The log's time falls behind by no more than the time that passes.
                    micros = jump.value() < 0 ? Math.min(micros, jump.endMicros() - jump.startMicros()) : micros;
                    // A process that is starting reads the clock only later.
                    boolean isTakeover = new Impact(
                                    history, send.shard(), jump.startMicros() - STARTUP_MICROS, jump.endMicros())
                            .hasNewLeader();
                    return isTakeover && micros < DOWNTIME_MICROS_MAX ? micros : SLEW_MICROS;
                })
                .sum();
    }

    static long retention(History history, String topic) {
        return history.ofTopic(Type.CREATE_TOPIC, topic).stream()
                .mapToLong(Operation::value)
                .max()
                .orElse(0);
    }

    static Stream<Violation> failedSends(History history) {
        return history.stream(Type.DELIVER, Type.STORED).flatMap(seen -> {
            List<Operation> sends = history.sendsOf(seen.id());
            if (sends.isEmpty()) {
                return Stream.of(Violation.of("a message appeared that was never sent, or was altered", seen));
            }
            if (sends.stream().allMatch(Operation::isFailed)) {
                return Stream.of(Violation.of("a send that was reported as failed took effect", sends, seen));
            }
            boolean isRow = history.ofTopic(Type.CREATE_TOPIC, seen.topic()).isEmpty();
            return isRow || sends.get(0).topic().equals(seen.topic())
                    ? Stream.empty()
                    : Stream.of(Violation.of("a message appeared in another topic", sends, seen));
        });
    }

    static Stream<Violation> offsets(History history) {
        return Stream.concat(
                reusedOffsets(history),
                finalReads(history).flatMap(read -> Stream.concat(gaps(history, read), moved(history, read))));
    }

    static Stream<Violation> endOffsets(History history) {
        return history.stream(Type.END_OFFSET)
                .filter(Operation::isOk)
                .flatMap(end -> history.ofTopic(Type.SEND, end.topic()).stream()
                        .filter(send -> send.isOk()
                                && send.partition().equals(end.partition())
                                && send.offset() >= end.offset())
                        .filter(send -> send.precedes(end))
                        .filter(send -> end.startMicros() - send.endMicros() > LEADER_OVERLAP_MICROS
                                || !new Impact(
                                                history,
                                                end.shard(),
                                                send.startMicros() - LEADER_OVERLAP_MICROS,
                                                end.endMicros())
                                        .hasNewLeader())
                        .limit(1)
                        .map(send -> Violation.of("an end offset is stale", send, end)));
    }

    /** Returns the final read of each topic. */
    static Stream<Operation> finalReads(History history) {
        return history.stream(Type.CREATE_TOPIC)
                .map(Operation::topic)
                .distinct()
                .flatMap(topic -> history.finalRead(topic).stream());
    }

    private static Stream<Violation> reusedOffsets(History history) {
        return history.stream(Type.SEND)
                .filter(send -> send.isOk() && send.offset() >= 0)
                .collect(groupingBy(StorageRules::position))
                .values()
                .stream()
                .flatMap(sends -> IntStream.range(1, sends.size())
                        .filter(i -> isReuse(history, sends.get(i - 1), sends.get(i)))
                        .mapToObj(i -> Violation.of("two messages got one offset", sends.get(i - 1), sends.get(i))));
    }

    private static boolean isReuse(History history, Operation first, Operation second) {
        return !first.id().equals(second.id())
                && history.ofTopic(Type.DELETE_TOPIC, first.topic()).stream()
                        .noneMatch(deletion -> !deletion.isFailed()
                                && !deletion.precedes(first)
                                && deletion.startMicros() < second.endMicros());
    }

    static String position(Operation operation) {
        return operation.topic() + " " + operation.partition() + "@" + operation.offset();
    }

    private static Stream<Violation> gaps(History history, Operation read) {
        if (history.hasTrait(read.topic(), Trait.COMPACTED) || history.hasTrait(read.topic(), Trait.TRANSACTIONAL)) {
            return Stream.empty();
        }
        return history.results(read).stream().collect(groupingBy(Operation::partition)).values().stream()
                .map(partition -> partition.stream()
                        .sorted(Comparator.comparingLong(Operation::offset))
                        .toList())
                .flatMap(stored -> IntStream.range(1, stored.size())
                        .filter(i -> stored.get(i).offset() != stored.get(i - 1).offset() + 1)
                        .mapToObj(i -> Violation.of("offsets are not consecutive", stored.get(i - 1), stored.get(i))));
    }

    private static Stream<Violation> moved(History history, Operation read) {
        Map<String, List<Operation>> stored =
                history.results(read).stream().collect(groupingBy(StorageRules::position));
        return history.ofTopic(Type.SEND, read.topic()).stream()
                .filter(send -> send.isOk() && send.offset() >= 0)
                .flatMap(send -> stored.getOrDefault(position(send), List.of()).stream()
                        .filter(message -> !message.id().equals(send.id()))
                        .map(message -> Violation.of("the offset of a receipt holds another message", send, message)));
    }

    /** Copies count across all shards. Resending a dead letter may store the message again. */
    static Stream<Violation> duplicates(History history) {
        return finalReads(history)
                .flatMap(read -> history.results(read).stream().collect(groupingBy(Operation::id)).values().stream())
                .filter(copies -> copies.size() > 1)
                .filter(copies -> !Resends.mayExplain(history, copies))
                .filter(copies -> !mayBeRetried(history, copies))
                .map(copies -> Violation.of(
                        "a message is stored twice",
                        history.sendsOf(copies.get(0).id()),
                        copies.get(0),
                        copies.get(1)));
    }

    private static boolean mayBeRetried(History history, List<Operation> copies) {
        Operation first = copies.get(0);
        if (history.hasTrait(first.topic(), Trait.DEDUPLICATED)) {
            return false;
        }
        if (copies.size() == 2
                && history.sendsOf(first.id()).stream().anyMatch(send -> SiteRules.mayReachBothSites(history, send))) {
            return true;
        }
        return history.sendsOf(first.id()).stream()
                .filter(send -> !Retries.isIdempotent(history, send))
                .anyMatch(send -> Retries.isSlow(send)
                        || Retries.mayBeRelayedAgain(history, send)
                        || copies.stream().anyMatch(copy -> Retries.mayFollowFault(history, send, copy.shard())));
    }
}
