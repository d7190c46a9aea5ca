package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.BoundedDeletion;
import io.ternmq.jdbc.admin.GroupProgress.TopicLag;
import io.ternmq.jdbc.consume.LiveMember;
import io.ternmq.jdbc.schema.SendRoutine;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.attribute.TopicSetting;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The topics of a queue in a database. They are always readable, and never compacted. */
record DatabaseTopicAdmin(AdminContext context) implements TopicAdmin {
    private static final int READ_WRITE = 6;
    private static final int READ_ONLY = 4;

    private static final String ANY = "any";

    @Override
    public Page<TopicView> list(Selection selection, Sort sort, Page.Request page) {
        String text = selection.text().toLowerCase(Locale.ROOT);
        List<String> names = context.catalog().topicNames().stream()
                .filter(name -> selection.all() || TopicState.purpose(name) == Purpose.NORMAL)
                .filter(name -> name.toLowerCase(Locale.ROOT).contains(text))
                .toList();
        Page<String> found;
        if (sort == Sort.NAME) {
            found = Page.byName(names, name -> name, page);
        } else {
            Map<String, Long> values = values(names, sort);
            found = Page.byValue(names, name -> values.getOrDefault(name, 0L), name -> name, page);
        }
        List<TopicState> topics = new ArrayList<>(context.catalog().topics(found.items()));
        topics.sort(Comparator.comparingInt(topic -> found.items().indexOf(topic.name())));
        return new Page<>(views(topics), found.next());
    }

    private Map<String, Long> values(List<String> names, Sort sort) {
        if (sort == Sort.WAITING) {
            return context.progress().all().stream()
                    .collect(Collectors.toMap(TopicLag::topic, TopicLag::messages, Long::sum));
        }
        List<TopicState> topics = context.catalog().topics(names);
        return sort == Sort.RATE
                ? context.rates().sent(topics, TrafficRates.MINUTE)
                : topics.stream().collect(Collectors.toMap(TopicState::name, TopicState::messages));
    }

    @Override
    public TopicView get(String name) {
        return views(List.of(context.catalog().topic(name))).get(0);
    }

    private List<TopicView> views(List<TopicState> topics) {

        Map<String, List<TopicLag>> lags =
                context
                        .progress()
                        .ofTopics(topics.stream().map(TopicState::name).toList())
                        .stream()
                        .collect(Collectors.groupingBy(TopicLag::topic));
        Map<String, Long> bytes = context.rows().bytes(topics);
        Map<String, Long> minute = context.rates().sent(topics, TrafficRates.MINUTE);
        Map<String, Long> hour = context.rates().sent(topics, TrafficRates.HOUR);
        List<TopicView> views = new ArrayList<>();
        for (TopicState topic : topics) {
            List<TopicLag> groups = lags.getOrDefault(topic.name(), List.of());
            views.add(new TopicView(
                    topic.name(),
                    TopicState.purpose(topic.name()),
                    topic.writable(),
                    topic.messages(),
                    bytes.getOrDefault(topic.name(), 0L),
                    (double) minute.getOrDefault(topic.name(), 0L) / TrafficRates.MINUTE.toSeconds(),
                    hour.getOrDefault(topic.name(), 0L),
                    groups.size(),
                    groups.stream().mapToLong(TopicLag::messages).sum(),
                    topic.attributes()
                            .getOrDefault(TopicSetting.MESSAGE_TYPE.key(), ANY)
                            .toLowerCase(Locale.ROOT),
                    false,
                    true,
                    !topic.isReadOnly(),
                    topic.shownAttributes()));
        }
        return views;
    }

    @Override
    public Page<PartitionView> partitions(String name, Page.Request page) {
        TopicState topic = context.catalog().topic(name);
        if (!page.after().matches("\\d{0,5}")) {
            throw AdminException.invalidCursor(page.after());
        }
        int from = page.after().isEmpty() ? 0 : Integer.parseInt(page.after()) + 1;
        List<LogRange> ranges =
                topic.partitions().stream().skip(from).limit(page.limit()).toList();
        Map<LogRows.Location, Long> times = context.rows().storedMs(LogRows.edges(ranges));
        int to = from + ranges.size();
        return new Page<>(
                ranges.stream()
                        .map(range -> new PartitionView(
                                range.number(),
                                range.begin(),
                                range.end(),
                                range.count(),
                                true,
                                range.number() < topic.writable(),
                                instant(times.get(new LogRows.Location(range, range.begin()))),
                                instant(times.get(new LogRows.Location(range, range.end() - 1))),
                                null))
                        .toList(),
                to < topic.partitions().size() ? Integer.toString(to - 1) : null);
    }

    private static @Nullable Instant instant(@Nullable Long timeMs) {
        return timeMs == null ? null : Instant.ofEpochMilli(timeMs);
    }

    @Override
    public List<TopicGroup> groups(String name) {
        Map<String, List<LiveMember>> members = context.progress().members();
        return context.progress().ofTopics(List.of(context.catalog().topic(name).name())).stream()
                .map(lag -> new TopicGroup(
                        lag.group(),
                        members.getOrDefault(lag.group(), List.of()).size(),
                        lag.messages(),
                        lag.waitingMs() / 1_000))
                .toList();
    }

    @Override
    public TopicView create(String name, Change change) {
        if (context.catalog().find(name).isPresent()) {
            throw alreadyExists(name);
        }
        return put(name, change, true);
    }

    private static AdminException alreadyExists(String name) {
        return AdminException.invalid("name: " + name + " (expected: one that does not exist yet)");
    }

    @Override
    public TopicView put(String name, Change change) {
        return put(name, change, false);
    }

    private TopicView put(String name, Change change, boolean mustBeNew) {
        JdbcNames.checkTopic(name);
        Rejections.requireDefault("compacted", change.compacted(), false);
        Rejections.requireDefault("readable", change.readable(), true);
        if (Boolean.FALSE.equals(change.writable())) {
            requireClosable(name);
        }
        Map<String, String> attributes = new HashMap<>(Objects.requireNonNullElse(change.attributes(), Map.of()));
        String type = change.type();
        if (type != null) {
            attributes.put(
                    TopicSetting.MESSAGE_TYPE.key(), type.equalsIgnoreCase(ANY) ? "" : type.toUpperCase(Locale.ROOT));
        }
        int partitions = Objects.requireNonNullElseGet(
                change.partitions(),
                () -> context.catalog()
                        .find(name)
                        .map(TopicState::writable)
                        .orElse(
                                JdbcNames.isOfGroup(name)
                                        ? 1
                                        : context.parts().topics().defaultPartitions()));
        store(name, partitions, attributes, mustBeNew);
        Boolean isWritable = change.writable();
        if (isWritable != null) {
            setReadOnly(name, !isWritable);
        }
        return get(name);
    }

    /** The queue's own topics take retries, dead letters and replies, which must go on. */
    private static void requireClosable(String name) {
        if (TopicState.purpose(name) != Purpose.NORMAL) {
            throw AdminException.invalid("permission: read-only for " + name + " (expected: an application's topic)");
        }
    }

    /** Waits for the processes that have had a heartbeat. A repeated call completes an interrupted one. */
    private void setReadOnly(String name, boolean isReadOnly) {
        if (!isReadOnly && !context.catalog().topic(name).isReadOnly()) {
            return;
        }
        SendRoutine routine = context.parts().sendRoutine();
        JdbcTopics topics = context.parts().topics();
        // The routine is closed only while the attribute is set, so that a failure in between stays visible.
        boolean _ = context.sql().call(connection -> {
            if (isReadOnly) {
                routine.requireClosable(connection, name);
                topics.setReadOnly(connection, name, true);
                routine.setReadOnly(connection, name, true);
            } else {
                routine.setReadOnly(connection, name, false);
                topics.setReadOnly(connection, name, false);
            }
            return true;
        });
        new Heartbeats(context).awaitOtherProcesses("the permission", null);
    }

    static void checkPermission(int permission) {
        if (permission != READ_WRITE && permission != READ_ONLY) {
            throw AdminException.unsupported("permission: " + permission + " (expected: " + READ_WRITE + " or "
                    + READ_ONLY + ", since a database's topics are always readable)");
        }
    }

    @Override
    public TopicView update(String name, Change change) {
        return put(context.catalog().topic(name).name(), change);
    }

    @Override
    public TopicView delete(String name) {
        TopicView before = get(name);
        remove(name);
        return before;
    }

    @Override
    public TopicView deleteWithin(String name, long messagesMax) {
        requireDeletable(name);
        TopicView before = get(name);
        context.await(context.parts().topics().deleteWithin(new BoundedDeletion(name, messagesMax)));
        deleteSchedules(name); // only now, because a rejected deletion must keep them
        return before;
    }

    @Override
    public boolean remove(String name) {
        requireDeletable(name);
        if (context.catalog().find(name).isEmpty()) {
            return false;
        }
        // The schedules go first, because their next message would create the topic.
        deleteSchedules(name);
        return context.await(context.parts().topics().delete(name));
    }

    private static void requireDeletable(String name) {
        if (name.equals(AuditAdmin.TOPIC)) {
            throw AdminException.invalid("topic: " + name + " (expected: one that is not the audit log)");
        }
    }

    private void deleteSchedules(String name) {
        ScheduleAdmin schedules = context.parts().schedules();
        schedules.list().stream()
                .map(ScheduleAdmin.Status::schedule)
                .filter(schedule -> schedule.topic().equals(name))
                .forEach(schedule -> {
                    boolean _ = AdminException.runIfFound(() -> schedules.delete(schedule.name()));
                });
    }

    @Override
    public Settings settings(String name) {
        return settings(context.catalog().topic(name));
    }

    @Override
    public List<Settings> allSettings() {
        return context.catalog().topics().stream()
                .map(DatabaseTopicAdmin::settings)
                .toList();
    }

    private static Settings settings(TopicState topic) {
        return new Settings(
                topic.name(),
                topic.partitions().size(),
                topic.writable(),
                topic.isReadOnly() ? READ_ONLY : READ_WRITE,
                false,
                topic.shownAttributes());
    }

    @Override
    public void replace(Settings settings) {
        Optional<TopicState> before = context.catalog().find(settings.name());
        int readable = Math.max(
                settings.writeQueues(),
                before.map(topic -> topic.partitions().size()).orElse(0));
        if (settings.readQueues() != settings.writeQueues()) {
            Rejections.requireDefault("readQueues", settings.readQueues(), readable);
        }
        checkPermission(settings.permission());
        boolean isReadOnly = settings.permission() == READ_ONLY;
        if (isReadOnly) {
            requireClosable(settings.name());
        }
        Rejections.requireDefault("ordered", settings.ordered(), false);
        Map<String, String> changes =
                replacing(before.map(TopicState::shownAttributes).orElse(Map.of()), settings.attributes());
        store(settings.name(), settings.writeQueues(), changes, false);
        setReadOnly(settings.name(), isReadOnly);
    }

    private void store(String name, int partitions, Map<String, String> changes, boolean mustBeNew) {
        TopicAdmin.Purpose purpose = TopicState.purpose(name);
        if (changes.entrySet().stream()
                        .anyMatch(each -> TopicRetention.isAttribute(each.getKey())
                                && !each.getValue().isEmpty())
                && (purpose == Purpose.RETRY || purpose == Purpose.SYSTEM)) {
            throw AdminException.invalid(
                    "retention: set for " + name + " (expected: an application's topic or a dead-letter topic)");
        }
        write(name, partitions, changes, mustBeNew);
    }

    void retainAudit(TopicRetention retention) {
        boolean isLonger =
                retention.timeMs() > context.sql().call(context.parts().expiry()::defaultMs);
        write(
                AuditAdmin.TOPIC,
                settings(AuditAdmin.TOPIC).writeQueues(),
                Map.of(
                        TopicSetting.RETENTION_TIME.key(), isLonger ? retention.timeMs() + "ms" : "",
                        TopicSetting.RETENTION_SIZE.key(), isLonger ? Long.toString(retention.bytes()) : ""),
                false);
    }

    private void write(String name, int partitions, Map<String, String> changes, boolean mustBeNew) {
        boolean changesRetention = changes.keySet().stream().anyMatch(TopicRetention::isAttribute);
        JdbcTopics topics = context.parts().topics();
        JdbcTopic topic = mustBeNew
                ? context.await(topics.create(name, partitions, changes)).orElseThrow(() -> alreadyExists(name))
                : context.await(topics.put(name, partitions, changes));
        if (changesRetention) {
            context.sql().call(connection -> {
                context.parts().expiry().changed(connection, topic.id());
                return context.parts().topics().refresh(connection, name);
            });
        }
    }

    @Override
    public long purge(String name) {
        return context.purge(purgeable(name));
    }

    @Override
    public long purgeWithin(String name, List<NumberedOffset> ends) {
        Map<Integer, Long> byNumber = NumberedOffset.byPartition(ends);
        return context.purge(purgeable(name), number -> byNumber.getOrDefault(number, 0L));
    }

    /** A database has neither markers nor compaction. */
    @Override
    public long countGaps(String name, List<NumberedOffset> ends) {
        var _ = context.catalog().topic(name); // rejects an unknown topic
        return 0;
    }

    @Override
    public long countOlder(String name, long ageMs) {
        List<LogRange> ranges = context.catalog().topic(name).partitions();
        Map<Integer, Long> byId = context.rows().offsetsAt(ranges, Math.max(0, context.nowMs() - ageMs));
        return ranges.stream()
                .mapToLong(range -> Math.max(0, byId.getOrDefault(range.id(), range.end()) - range.begin()))
                .sum();
    }

    private JdbcTopic purgeable(String name) {
        JdbcTopic topic = context.load(name);
        if (TopicState.purpose(name) == Purpose.SYSTEM) {
            throw AdminException.invalid("topic: " + name + " (expected: one that is not internal)");
        }
        return topic;
    }

    @Override
    public TopicView createWithTotal(String name, int partitions, Change change) {
        return create(name, change.withPartitions(partitions));
    }

    @Override
    public TopicView putWithTotal(String name, int partitions, Change change) {
        return put(name, change.withPartitions(partitions));
    }

    @Override
    public TopicView growToTotal(String name, int partitions) {
        throw needsShards("growToTotal");
    }

    @Override
    public long purgeBefore(String name, int partition, long offset) {
        throw needsShards("purgeBefore");
    }

    @Override
    public List<Long> purgePartitions(String name, List<Integer> partitions, List<Long> offsets) {
        throw needsShards("purgePartitions");
    }

    private static AdminException needsShards(String operation) {
        return AdminException.unsupported("operation: " + operation + " (expected: one that a database queue has)");
    }

    /** Returns the changes that turn one set of attributes into another. */
    static Map<String, String> replacing(Map<String, String> before, Map<String, String> after) {
        Map<String, String> changes = new HashMap<>(after);
        before.keySet().forEach(name -> changes.putIfAbsent(name, ""));
        return changes;
    }
}
