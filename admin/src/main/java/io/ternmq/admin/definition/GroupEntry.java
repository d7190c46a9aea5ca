package io.ternmq.admin.definition;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin.GroupDefinition;
import io.ternmq.admin.common.DeclaredTopics;
import io.ternmq.admin.common.FairAttributes;
import io.ternmq.admin.common.GroupPause;
import io.ternmq.admin.text.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A group in a definitions document, with the names of REST.
 *
 * @param consumeEnabled applies only to a new group, and is not exported, because a pause is no definition
 * @param retryDelaysMs how version 0.5 exported {@code retryDelays}
 */
public record GroupEntry(
        @Nullable String name,
        @Nullable List<String> topics,
        @Nullable Boolean consumeEnabled,
        @Nullable Boolean broadcastEnabled,
        @Nullable Boolean ordered,
        @Nullable Integer retriesMax,
        @Nullable List<String> retryDelays,
        @Nullable List<Long> retryDelaysMs,
        @Nullable Map<String, String> attributes) {

    static GroupEntry of(GroupDefinition group) {
        List<Long> delaysMs = Objects.requireNonNullElse(group.retryDelaysMs(), List.of());
        int count = delaysMs.size();
        while (count > 1 && delaysMs.get(count - 1).equals(delaysMs.get(count - 2))) {
            count--; // the last delay repeats
        }
        Map<String, String> attributes = new TreeMap<>(Objects.requireNonNullElse(group.attributes(), Map.of()));
        attributes.keySet().removeIf(FairAttributes::isPause);
        List<String> topics = DeclaredTopics.shown(attributes);
        attributes.remove(DeclaredTopics.ATTRIBUTE);
        return new GroupEntry(
                group.name(),
                topics.isEmpty() ? null : topics,
                null,
                group.broadcastEnabled(),
                group.ordered(),
                group.retriesMax(),
                count == 0
                        ? null
                        : delaysMs.stream()
                                .limit(count)
                                .map(DurationText::formatField)
                                .toList(),
                null,
                attributes.isEmpty() ? null : attributes);
    }

    GroupDefinition definition() {
        if (retryDelays != null && retryDelaysMs != null) {
            throw AdminException.invalidValue("retryDelaysMs", retryDelaysMs.toString(), "none beside retryDelays");
        } else if (attributes != null && attributes.containsKey(GroupPause.UNTIL_MS)) {
            throw AdminException.invalidValue("attribute", GroupPause.UNTIL_MS, "none, since a pause is no definition");
        }
        return new GroupDefinition(
                DefinitionDocument.requireName(name),
                consumeEnabled,
                broadcastEnabled,
                ordered,
                retriesMax,
                retryDelays == null ? retryDelaysMs : delaysMs(retryDelays),
                DeclaredTopics.with(attributes, topics));
    }

    public static List<Long> delaysMs(List<String> delays) {
        return delays.stream()
                .map(text -> DurationText.require("retryDelays", text, "durations such as 10s or PT1M"))
                .map(Duration::toMillis)
                .toList();
    }
}
