package io.ternmq.admin.definition;

import io.ternmq.admin.Capability;
import io.ternmq.admin.DefinitionAdmin.Kind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Leaves out of a document what a queue lacks, with a note for each, so that one file serves a database or an embedded
 * queue in development, and a cluster in production. A value that no queue accepts stays, and is rejected later.
 */
final class EngineSubset {

    static final Set<Kind> QUEUE_KINDS = EnumSet.of(Kind.GROUP, Kind.TOPIC, Kind.SCHEDULE);
    private static final int NAMES_SHOWN_MAX = 5;

    private final AttributeRules rules;

    /** By the kind and the field that is left out. */
    private final Map<String, List<String>> skipped = new LinkedHashMap<>();

    private EngineSubset(AttributeRules rules) {
        this.rules = rules;
    }

    static DefinitionDocument of(
            DefinitionSource source, Set<Capability> capabilities, AttributeRules rules, List<String> notes) {
        // Only a server has alerts, and only a server's clients log in.
        Set<Kind> kinds =
                capabilities.contains(Capability.ALERTS) ? EnumSet.allOf(Kind.class) : EnumSet.copyOf(QUEUE_KINDS);
        if (!capabilities.contains(Capability.QUOTAS)) {
            kinds.remove(Kind.QUOTA);
        }
        for (Kind kind : Kind.values()) {
            if (!kinds.contains(kind) && source.count(kind) > 0) {
                notes.add(kind.label() + "s: not applied, because this queue has none");
            }
        }
        DefinitionDocument document = source.document(kinds);
        return capabilities.contains(Capability.SETTINGS)
                ? document
                : new EngineSubset(rules).ofDatabase(document, notes);
    }

    private DefinitionDocument ofDatabase(DefinitionDocument all, List<String> notes) {
        List<TopicEntry> topics = all.topics();
        List<GroupEntry> groups = all.groups();
        var subset = new DefinitionDocument(
                all.version(),
                all.owner(),
                all.takeOver(),
                topics == null ? null : topics.stream().map(this::topic).toList(),
                groups == null ? null : groups.stream().map(this::group).toList(),
                all.schedules(),
                all.alertChannels(),
                all.alertRules(),
                all.users(),
                all.quotas());
        skipped.forEach((field, names) -> notes.add(field + " "
                + String.join(", ", names.subList(0, Math.min(names.size(), NAMES_SHOWN_MAX)))
                + (names.size() > NAMES_SHOWN_MAX ? " and " + (names.size() - NAMES_SHOWN_MAX) + " more" : "")
                + ": not applied, because a database lacks it"));
        return subset;
    }

    private TopicEntry topic(TopicEntry topic) {
        skipIf(Boolean.TRUE.equals(topic.compacted()), "compacted", Kind.TOPIC, topic.name());
        skipIf(Boolean.FALSE.equals(topic.readable()), "readable", Kind.TOPIC, topic.name());
        return new TopicEntry(
                topic.name(),
                topic.partitions(),
                topic.totalPartitions(),
                topic.type(),
                null,
                topic.readable() == null ? null : true,
                topic.writable(),
                topic.permission(),
                attributes(topic.attributes(), rules::needsServer, Kind.TOPIC, topic.name()));
    }

    private GroupEntry group(GroupEntry group) {
        skipIf(Boolean.FALSE.equals(group.broadcastEnabled()), "broadcastEnabled", Kind.GROUP, group.name());
        return new GroupEntry(
                group.name(),
                group.topics(),
                group.consumeEnabled(),
                null,
                group.ordered(),
                group.retriesMax(),
                group.retryDelays(),
                group.retryDelaysMs(),
                attributes(
                        group.attributes(),
                        (name, value) -> name.startsWith("limit.") || name.startsWith("share."),
                        Kind.GROUP,
                        group.name()));
    }

    private Map<String, String> attributes(
            @Nullable Map<String, String> given,
            BiPredicate<String, String> needsServer,
            Kind kind,
            @Nullable String entry) {
        Map<String, String> kept = new TreeMap<>();
        DefinitionSection.orEmpty(given).forEach((name, value) -> {
            if (!skipIf(needsServer.test(name, value), name, kind, entry)) {
                kept.put(name, value.replace(" ", "")); // as a database stores it
            }
        });
        return kept;
    }

    private boolean skipIf(boolean isLacking, String field, Kind kind, @Nullable String entry) {
        if (isLacking) {
            skipped.computeIfAbsent(field + " of " + kind.label(), _ -> new ArrayList<>())
                    .add(String.valueOf(entry));
        }
        return isLacking;
    }
}
