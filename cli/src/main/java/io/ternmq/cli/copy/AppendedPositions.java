package io.ternmq.cli.copy;

import io.ternmq.Partition;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.Page;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Moves the target's groups past the appended messages that they had consumed in the source. A group stops at the first
 * other message of a partition, so it never skips one. Not thread-safe.
 */
final class AppendedPositions {
    private final CopyEndpoint to;
    private final Consumer<String> notices;
    private final Map<String, GroupAdmin.Change> groups = new TreeMap<>();
    /** By {@link CopyMark#source}. */
    private final Map<String, Consumed> sources = new HashMap<>();

    /**
     * @param offsets by group
     * @param fingerprints those of the messages that were read last, by offset
     */
    private record Consumed(
            CopyEndpoint endpoint, Partition partition, Map<String, Long> offsets, Map<Long, Long> fingerprints) {
        /** A mark alone proves nothing, because it may come from the copy of another source. */
        boolean has(long offset, StoredMessage copy) {
            if (!fingerprints.containsKey(offset)
                    && offset < endpoint.range(partition).end()) {
                fingerprints.clear();
                endpoint.read(partition, offset)
                        .messages()
                        .forEach(message -> fingerprints.put(
                                message.offset(), MessageContent.of(message).fingerprint()));
            }
            return Objects.equals(
                    fingerprints.get(offset), MessageContent.of(copy).fingerprint());
        }
    }

    AppendedPositions(CopyEndpoint to, Consumer<String> notices) {
        this.to = to;
        this.notices = notices;
    }

    /** @param marked returns a partition as the marks of its copies name it */
    void add(TopicAppend.Source source, String topic, UnaryOperator<Partition> marked) {
        List<CopySource.SourceGroup> consuming = source.catalog().groups().stream()
                .filter(group -> group.topics().contains(topic))
                .toList();
        for (Partition partition : source.catalog().partitions(topic)) {
            Map<String, Long> offsets = new HashMap<>();
            for (CopySource.SourceGroup group : consuming) {
                source.endpoint().committed(group.name(), partition).ifPresent(offset -> {
                    offsets.put(group.name(), offset);
                    groups.putIfAbsent(group.name(), group.settings());
                });
            }
            sources.put(
                    marked.apply(partition).toString(),
                    new Consumed(source.endpoint(), partition, offsets, new HashMap<>()));
        }
    }

    /** Creates the missing groups, and commits their offsets. */
    void commit(List<Partition> targets) {
        if (groups.isEmpty()) {
            return;
        }
        var definitions = new DefinitionCopy(to, notices);
        Map<String, GroupView> existing =
                to.admin(admin -> Page.all(page -> admin.groups().list("", GroupAdmin.Sort.NAME, page))).stream()
                        .collect(Collectors.toMap(GroupView::name, group -> group));
        Map<String, Map<Partition, Long>> positions = new TreeMap<>();
        groups.forEach((name, settings) -> {
            GroupView group = existing.get(name);
            if (group == null) {
                definitions.set(name, settings);
            }
            if (group == null || group.members() == 0) {
                positions.put(name, new HashMap<>());
            } else {
                notices.accept("group '" + NameEscaping.unescape(name)
                        + "' has members, so its position is not restored; stop them and repeat the command");
            }
        });
        targets.forEach(partition -> advance(partition, positions));
        positions.forEach((group, offsets) -> {
            var _ = definitions.commit(group, offsets);
        });
    }

    private void advance(Partition partition, Map<String, Map<Partition, Long>> positions) {
        OffsetRange range = to.range(partition);
        positions.forEach((group, offsets) -> offsets.put(
                partition, range.clamp(to.committed(group, partition).orElse(0))));
        Map<String, Map<Partition, Long>> moving = new HashMap<>(positions);
        for (long next = range.begin(); next < range.end() && !moving.isEmpty(); ) {
            ReadResponse response = to.read(partition, next);
            for (StoredMessage message : response.messages()) {
                Predicate<String> hasConsumed = consumersOf(message);
                moving.entrySet()
                        .removeIf(group -> message.offset() >= group.getValue().getOrDefault(partition, 0L)
                                && !hasConsumed.test(group.getKey()));
                moving.values().forEach(offsets -> offsets.merge(partition, message.offset() + 1, Math::max));
            }
            next = response.nextOffset();
        }
    }

    private Predicate<String> consumersOf(StoredMessage message) {
        CopyMark mark = CopyMark.of(message);
        Consumed source = mark == null ? null : sources.get(mark.source());
        if (mark == null || source == null || !source.has(mark.position(), message)) {
            return group -> false;
        }
        return group -> mark.position() < source.offsets.getOrDefault(group, 0L);
    }
}
