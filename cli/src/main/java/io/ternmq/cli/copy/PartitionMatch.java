package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a copy keeps each partition's number or its index in the route, where the target cannot keep both
 * ({@link NumberedPartitions}). A message does not name its producer's protocol, so the newest messages of the source
 * decide, when the first one is copied. Not thread-safe.
 */
final class PartitionMatch {
    private static final int SAMPLE_COUNT = 256;
    /** Up to half of Kafka's keys are by chance where TernMQ's partitioner would put them. */
    private static final int FOREIGN_KEY_WEIGHT = 3;

    private static final QueueSelector BY_KEY = QueueSelectors.byKey();
    private static final Set<String> NEVER_FROM_KAFKA = Set.of(
            PropertyNames.SHARDING_KEY, PropertyNames.WAIT_STORED, PropertyNames.BORN_HOST, PropertyNames.CLUSTER);

    private final NumberedPartitions sources;
    private final NumberedPartitions targets;
    private final Sampler sampler;
    private final Consumer<String> notices;
    private final Map<Partition, Partition> sameNumber = new HashMap<>();
    private @Nullable Boolean keepsNumbers;

    /** Visits the newest messages of a source partition. */
    interface Sampler {
        void sample(Partition source, int countMax, Consumer<StoredMessage> action);
    }

    PartitionMatch(NumberedPartitions sources, NumberedPartitions targets, Sampler sampler, Consumer<String> notices) {
        this.sources = sources;
        this.targets = targets;
        this.sampler = sampler;
        this.notices = notices;
        for (int i = 0; i < Math.min(sources.size(), targets.size()); i++) {
            sameNumber.put(sources.byNumber().get(i), targets.byNumber().get(i));
        }
        this.keepsNumbers = sources.isCountedLike(targets) ? Boolean.TRUE : null;
    }

    /** Adopts the decision of an earlier run, if this copy shows it. */
    void onCopyFound(Partition source, Partition target) {
        if (keepsNumbers == null) {
            boolean hasNumber = target.equals(sameNumber.get(source));
            if (!hasNumber || targets.routeIndex(target) % sources.size() != sources.routeIndex(source)) {
                keepsNumbers = hasNumber;
            }
        }
    }

    /** Returns the target partition of the same number; empty if the copy follows the route. */
    Optional<Partition> byNumber(Partition source) {
        if (keepsNumbers == null) {
            keepsNumbers = decide();
        }
        return keepsNumbers ? Optional.ofNullable(sameNumber.get(source)) : Optional.empty();
    }

    private boolean decide() {
        long[] votes = {0};
        sources.route()
                .forEach(source -> sampler.sample(source, SAMPLE_COUNT, message -> votes[0] += vote(source, message)));
        String topic = "topic '" + NameEscaping.unescape(targets.route().get(0).topic()) + "' in the target: ";
        boolean hasAllNumbers = targets.size() >= sources.size();
        if (votes[0] > 0 && !hasAllNumbers) {
            throw new InvalidRequestException(
                    topic + targets.size() + " partitions (expected: the source's " + sources.size()
                            + ", since its producers chose each key's partition; add partitions, or choose another name with --as)");
        }
        boolean byNumber = votes[0] >= 0 && hasAllNumbers;
        String affected = !byNumber
                ? "Kafka's producers"
                : targets.size() == sources.size() ? "producers other than Kafka's" : "producers";
        notices.accept(topic + "its partitions are counted differently than in the source, so " + affected
                + " may send a key to another partition than its copied messages; start them once those are consumed");
        return byNumber;
    }

    /** Returns a positive number if the message looks like a keyed record of a Kafka producer. */
    private int vote(Partition source, StoredMessage stored) {
        Set<String> names = ((StoredFields) stored.origin()).reserved().keySet();
        Message message = MessageContent.of(stored).routing(source.topic());
        if (!Collections.disjoint(NEVER_FROM_KAFKA, names)) {
            return -FOREIGN_KEY_WEIGHT;
        }
        if (BY_KEY.isBound(message)) {
            return BY_KEY.select(message, sources.route()).equals(source) ? -1 : FOREIGN_KEY_WEIGHT;
        }
        return names.contains(PropertyNames.BINARY_KEY) ? FOREIGN_KEY_WEIGHT : 0;
    }
}
