package io.ternmq.checker.history;

import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The operations of a run, ordered by their start, with the lookups that rules need. Not thread-safe. */
public final class History {
    /** The operations whose effect is a commit, which a restore or an asynchronous failover can discard. */
    private static final Set<Type> COMMITS = EnumSet.of(
            Type.CREATE_TOPIC,
            Type.DELETE_TOPIC,
            Type.PURGE,
            Type.CONFIGURE,
            Type.REVOKE,
            Type.SEND,
            Type.PREPARE,
            Type.JOINED_SEND,
            Type.TRANSACTIONAL_SEND,
            Type.CANCEL,
            Type.ACK,
            Type.OFFSET_COMMIT,
            Type.READ,
            Type.DESCRIBE);

    private final List<Operation> discarded = new ArrayList<>();
    private final Map<Type, List<Operation>> byType = new EnumMap<>(Type.class);
    private final Map<Type, Map<String, List<Operation>>> byId = new EnumMap<>(Type.class);
    private final Map<Type, Map<String, List<Operation>>> byTopic = new EnumMap<>(Type.class);
    private final Map<Type, Map<String, List<Operation>>> byKey = new EnumMap<>(Type.class);

    public History(Collection<Operation> operations) {
        List<Operation> losses = operations.stream()
                .filter(operation -> operation.type() == Type.LOST_COMMITS || operation.type() == Type.LOST_SITE)
                .toList();
        for (Operation operation : operations) {
            boolean isDiscarded = operation.isOk()
                    && COMMITS.contains(operation.type())
                    && losses.stream().anyMatch(loss -> operation.overlaps(loss.startMicros(), loss.endMicros()));
            if (isDiscarded) {
                discarded.add(operation);
            }
            byType.computeIfAbsent(operation.type(), type -> new ArrayList<>())
                    .add(isDiscarded ? operation.withUnknownOutcome("OK, but not replicated") : operation);
        }
        byType.values().forEach(list -> list.sort(Comparator.comparingLong(Operation::startMicros)));
    }

    /** Returns the commits that were acknowledged and may have been discarded. Elsewhere their outcome is unknown. */
    public List<Operation> discarded() {
        return discarded;
    }

    public List<Operation> all(Type type) {
        return byType.getOrDefault(type, List.of());
    }

    public Stream<Operation> stream(Type... types) {
        return Stream.of(types).flatMap(type -> all(type).stream());
    }

    public List<Operation> ofMessage(Type type, String id) {
        return byId.computeIfAbsent(type, t -> all(t).stream().collect(groupingBy(Operation::id)))
                .getOrDefault(id, List.of());
    }

    public List<Operation> ofTopic(Type type, String topic) {
        return byTopic.computeIfAbsent(type, t -> all(t).stream().collect(groupingBy(Operation::topic)))
                .getOrDefault(topic, List.of());
    }

    public List<Operation> ofKey(Type type, String key) {
        return byKey.computeIfAbsent(type, t -> all(t).stream().collect(groupingBy(Operation::key)))
                .getOrDefault(key, List.of());
    }

    /** Returns every operation that tried to store the message. A deduplicated message has several. */
    public List<Operation> sendsOf(String id) {
        return Stream.of(Type.SEND, Type.PREPARE, Type.JOINED_SEND, Type.TRANSACTIONAL_SEND, Type.POSTING)
                .flatMap(type -> ofMessage(type, id).stream())
                .toList();
    }

    public List<Operation> deliveries(String group, String id) {
        return ofMessage(Type.DELIVER, id).stream()
                .filter(delivery -> delivery.group().equals(group))
                .sorted(Comparator.comparingLong(Operation::endMicros))
                .toList();
    }

    /** Returns one subscription for each group. */
    public List<Operation> subscriptions() {
        return all(Type.SUBSCRIBE).stream().collect(groupingBy(Operation::group)).values().stream()
                .map(members -> members.get(0))
                .toList();
    }

    public List<Operation> results(Operation read) {
        return ofKey(Type.STORED, read.key());
    }

    /** Returns the last successful read of the topic after all senders had stopped. */
    public Optional<Operation> finalRead(String topic) {
        return ofTopic(Type.READ, topic).stream()
                .filter(read -> read.isOk() && read.value() == 1)
                .reduce((earlier, later) -> later);
    }

    public Stream<String> topicsWith(Trait trait) {
        return stream(Type.CREATE_TOPIC)
                .filter(trait::isIn)
                .map(Operation::topic)
                .distinct();
    }

    public boolean hasTrait(String topic, Trait trait) {
        return ofTopic(Type.CREATE_TOPIC, topic).stream().anyMatch(trait::isIn);
    }

    /** Returns when the upgrade was finalized, or the least value in a run without one. */
    public long upgradedMicros() {
        return ofKey(Type.FAULT, "upgrade").stream()
                .mapToLong(Operation::endMicros)
                .max()
                .orElse(Long.MIN_VALUE);
    }
}
