package io.ternmq.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All topics, groups, schedules and alerts as one document, without secrets. */
public interface DefinitionAdmin {
    int VERSION = 1;

    /** Each list of the result is sorted by name. */
    Document export();

    /** Creates or updates everything in the document. Validates it before changing anything. */
    @Audited(
            value = "definitions import",
            parameters = {})
    Imported load(Document document);

    record Document(
            int version,
            List<TopicDefinition> topics,
            List<GroupDefinition> groups,
            List<ScheduleAdmin.Schedule> schedules,
            List<AlertAdmin.ChannelChange> alertChannels,
            List<AlertRule> alertRules) {}

    /**
     * @param partitions defaults to 8
     * @param permission a bit mask of 4 (read) and 2 (write); defaults to both
     */
    record TopicDefinition(
            @Name String name,
            @Nullable Integer partitions,
            @Nullable Integer permission,
            @Nullable Map<String, String> attributes) {}

    /**
     * A group definition. Missing values take their defaults.
     *
     * @param retryDelaysMs the delay before each retry; null for the classic delay levels
     */
    record GroupDefinition(
            @Name String name,
            @Nullable Boolean consumeEnabled,
            @Nullable Boolean broadcastEnabled,
            @Nullable Boolean ordered,
            @Nullable Integer retriesMax,
            @Nullable List<Long> retryDelaysMs,
            @Nullable Map<String, String> attributes) {}
    /**
     * The result of an import, as counts per kind.
     *
     * @param skipped the entries that were not imported, with reasons; documents contain no secrets
     */
    record Imported(int topics, int groups, int schedules, int alertChannels, int alertRules, List<String> skipped) {}
}
