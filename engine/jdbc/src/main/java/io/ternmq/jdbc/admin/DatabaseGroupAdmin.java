package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.GroupView.PartitionProgress;
import io.ternmq.admin.GroupView.TopicProgress;
import io.ternmq.admin.Merges;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Owed;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.DeclaredTopics;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.admin.common.GroupPause;
import io.ternmq.admin.common.TopicRemoval;
import io.ternmq.jdbc.admin.GroupProgress.PartitionLag;
import io.ternmq.jdbc.admin.GroupProgress.TopicLag;
import io.ternmq.jdbc.consume.LiveMember;
import io.ternmq.jdbc.consume.SubscriptionRows;
import io.ternmq.jdbc.state.DeclaredGroupRows;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.topic.DiscardRows;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.GroupUseRows;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.protocol.receive.RetryPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The consumer groups of a queue in a database. */
record DatabaseGroupAdmin(AdminContext context) implements GroupAdmin {
    private static final int RETRIES_MAX = 1_000_000;

    /** The stored attributes that the admin interface exposes as separate fields. */
    private static final Set<String> FLAGS = Set.of(Group.PAUSED, Group.ORDERED, Group.RETRY_DELAYS);

    @Override
    public Page<GroupView> list(String text, Sort sort, Page.Request page) {
        String part = text.toLowerCase(Locale.ROOT);
        List<Group> groups = context.catalog().groups().stream()
                .filter(group -> group.name().toLowerCase(Locale.ROOT).contains(part))
                .toList();
        Page<Group> found;
        if (sort == Sort.NAME) {
            found = Page.byName(groups, Group::name, page);
        } else {
            Map<String, Long> lags = context.progress().all().stream()
                    .collect(Collectors.toMap(TopicLag::group, TopicLag::messages, Long::sum));
            found = Page.byValue(groups, group -> lags.getOrDefault(group.name(), 0L), Group::name, page);
        }
        return new Page<>(views(found.items(), false), found.next());
    }

    @Override
    public GroupView get(String name) {
        return views(List.of(context.catalog().group(name)), true).get(0);
    }

    @Override
    public List<Owed> owed(String name) {
        String group = context.catalog().group(name).name();
        List<Owed> parts =
                new ArrayList<>(context.progress().owed(context.progress().ofGroups(List.of(group))));
        String retries = Owed.retryTopic(group);
        if (context.catalog().find(retries).isPresent()) {
            parts.add(Owed.retrying(group, new WaitingRows(context).counts().getOrDefault(retries, 0L)));
        }
        context.catalog()
                .find(JdbcNames.DEAD_LETTER_PREFIX + group)
                .ifPresent(letters -> parts.add(DatabaseDeadLetterAdmin.owed(context, letters)));
        return Merges.byKey(parts.stream().filter(Owed::hasMessages), Owed::topic, Owed::merge);
    }

    private List<GroupView> views(List<Group> groups, boolean withPartitions) {
        List<String> names = groups.stream().map(Group::name).toList();
        Map<String, List<TopicLag>> lags =
                context.progress().ofGroups(names).stream().collect(Collectors.groupingBy(TopicLag::group));
        Map<String, List<LiveMember>> members = context.progress().members();
        Map<String, Long> deadLetters =
                context
                        .catalog()
                        .topics(names.stream()
                                .map(JdbcNames.DEAD_LETTER_PREFIX::concat)
                                .toList())
                        .stream()
                        .collect(Collectors.toMap(
                                topic -> DatabaseDeadLetterAdmin.group(topic.name()), TopicState::messages));
        List<GroupView> views = new ArrayList<>();
        for (Group group : groups) {
            List<TopicLag> own = lags.getOrDefault(group.name(), List.of());
            List<LiveMember> present = members.getOrDefault(group.name(), List.of());
            Settings settings = settings(group);
            views.add(new GroupView(
                    group.name(),
                    present.size(),
                    own.stream().mapToLong(TopicLag::messages).sum(),
                    own.stream().mapToLong(TopicLag::waitingMs).max().orElse(0) / 1_000,
                    context.rates().givenPerSecond(own),
                    deadLetters.getOrDefault(group.name(), 0L),
                    settings.consumeEnabled(),
                    settings.broadcastEnabled(),
                    settings.ordered(),
                    settings.retriesMax(),
                    RetryPolicy.texts(group.retryPolicy()),
                    settings.attributes(),
                    progress(own, present, withPartitions)));
        }
        return views;
    }

    private static List<TopicProgress> progress(List<TopicLag> lags, List<LiveMember> members, boolean withPartitions) {
        Map<String, String> filters = new HashMap<>();
        members.forEach(member ->
                member.filters().forEach((topic, filter) -> filters.put(topic, filter.replaceFirst("^SQL ", "SQL: "))));
        Map<String, TopicProgress> topics = new TreeMap<>();
        filters.forEach((topic, filter) -> topics.put(topic, new TopicProgress(topic, 0, 0, filter, null)));
        lags.forEach(lag -> topics.put(
                lag.topic(),
                new TopicProgress(
                        lag.topic(),
                        lag.messages(),
                        lag.waitingMs() / 1_000,
                        filters.get(lag.topic()),
                        withPartitions
                                ? lag.partitions().stream()
                                        .map(DatabaseGroupAdmin::progress)
                                        .toList()
                                : null)));
        return List.copyOf(topics.values());
    }

    private static PartitionProgress progress(PartitionLag lag) {
        GroupProgress.Claim claim = lag.claim();
        return new PartitionProgress(
                lag.range().number(),
                claim == null ? null : lag.oldest(),
                lag.range().end(),
                lag.messages(),
                lag.waitingMs() / 1_000,
                claim == null ? null : claim.owner(),
                null);
    }

    @Override
    public List<LaneView> lanes(String name) {
        return context
                .progress()
                .members()
                .getOrDefault(context.catalog().group(name).name(), List.of())
                .stream()
                .filter(member -> !member.lane().isEmpty())
                .flatMap(member -> member.filters().keySet().stream().map(topic -> new LaneView(topic, member.lane())))
                .distinct()
                .sorted(Comparator.comparing(LaneView::topic).thenComparing(LaneView::lane))
                .toList();
    }

    @Override
    public GroupView put(String name, Change change) {
        declare(name, change);
        return get(name);
    }

    private void declare(String name, Change change) {
        store(name, change);
        var declared = new DeclaredGroupRows(new EntryRows(context.parts().dialect()));
        context.await(context.parts().session().run("declaring a group", open -> declared.add(open, name)));
    }

    @Override
    public GroupView pause(String name, @Nullable Long durationMs) {
        store(context.catalog().group(name).name(), GroupPause.begin(durationMs, context.nowMs()));
        return get(name);
    }

    @Override
    public GroupView resume(String name) {
        store(context.catalog().group(name).name(), GroupPause.RESUME);
        return get(name);
    }

    private void store(String name, Change change) {
        Integer retries = change.retriesMax();
        Group group = context.await(
                context.parts().topics().putGroup(name, retries == null ? 0 : retries + 1, checked(change)));
        if (group.attributes().containsKey(DeclaredTopics.ATTRIBUTE)) {
            context.await(context.parts()
                    .session()
                    .run(
                            "declaring topics",
                            connection -> new SubscriptionRows(context.parts().dialect()).declare(connection, group)));
        }
        if (Boolean.FALSE.equals(change.consumeEnabled())) {
            new Heartbeats(context).awaitOtherProcesses("the pause", name);
        }
    }

    /** Returns the attributes to change. */
    static Map<String, String> checked(Change change) {
        Rejections.requireDefault("broadcastEnabled", change.broadcastEnabled(), true);
        Integer retries = change.retriesMax();
        if (retries != null && (retries < 0 || retries > RETRIES_MAX)) {
            throw AdminException.invalid("retriesMax: " + retries + " (expected: 0.." + RETRIES_MAX + ")");
        }
        Map<String, String> attributes = GroupPause.attributes(change);
        if (!Collections.disjoint(attributes.keySet(), FLAGS)) {
            throw AdminException.invalid("attributes: " + attributes
                    + " (expected: the settings consumeEnabled, ordered and retryDelays instead)");
        }
        if (change.consumeEnabled() != null) {
            attributes.put(Group.PAUSED, change.consumeEnabled() ? "" : "true");
        }
        if (change.ordered() != null) {
            attributes.put(Group.ORDERED, change.ordered() ? "true" : "");
        }
        if (change.retryDelays() != null) {
            attributes.put(Group.RETRY_DELAYS, Group.textOf(policy(change.retryDelays())));
        }
        return attributes;
    }

    private static RetryPolicy policy(Backoff delays) {
        try {
            return List.of().equals(delays.delaysMs()) ? RetryPolicy.CLASSIC : RetryPolicy.of(delays);
        } catch (IllegalArgumentException e) {
            throw AdminException.invalid(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public GroupView delete(String name) {
        GroupView before = get(name);
        remove(name, true);
        return before;
    }

    @Override
    public List<Use> use(@Nullable String name) {
        Group only = name == null ? null : context.catalog().findGroup(name).orElse(null);
        List<Group> groups = name == null
                ? context.catalog().groups()
                : Stream.ofNullable(only).toList();
        Set<String> live = context.progress().members().keySet();
        var rows = new GroupUseRows(context.parts().dialect());
        Map<String, Long> untilMs = context.sql().call(connection -> rows.usedUntilMs(connection, only));
        List<Use> all = new ArrayList<>();
        for (String group : groups.stream().map(Group::name).sorted().toList()) {
            if (!live.contains(group) && !untilMs.containsKey(group)) {
                context.await(context.parts()
                        .session()
                        .run("noting an unused group", connection -> rows.start(connection, group, context.nowMs())));
            }
            all.add(Use.of(group, live.contains(group) ? null : untilMs.get(group), context.nowMs()));
        }
        return all;
    }

    @Override
    public GroupView deleteUnused(String name, Instant unusedSince) {
        GroupView before = get(name);
        if (before.members() > 0
                || !context.await(context.parts().topics().deleteGroup(name, unusedSince.toEpochMilli()))) {
            throw AdminException.groupInUse(name, unusedSince);
        }
        release(name, null);
        return before;
    }

    @Override
    public boolean remove(String name, boolean withOffsets) {
        Rejections.requireDefault("withOffsets", withOffsets, true);
        boolean existed = context.catalog().findGroup(name).isPresent()
                && context.await(context.parts().topics().deleteGroup(name));
        release(name, null);
        return existed;
    }

    @Override
    public long removeTopic(String name, String topic) {
        Group group = context.catalog().group(name);
        TopicRemoval.requireUnsubscribed(this, name, topic);
        context.await(context.parts().consumers().checkpoint());
        boolean wasAwaited = context.sql().call(connection -> {
            var subscriptions = new SubscriptionRows(context.parts().dialect());
            subscriptions.settle(connection);
            return subscriptions.remove(connection, group.id(), topic);
        });
        if (wasAwaited) {
            return 0;
        }
        long backlog = topic.equals(JdbcNames.RETRY_PREFIX + name)
                ? skipRetries(name, topic)
                : context.await(context.parts().topics().removeTopic(group, topic))
                        .orElseThrow(() -> TopicRemoval.notConsumed(name, topic));
        context.rates().forget(name);
        release(name, topic);
        return backlog;
    }

    /** A group holds its retry topic even without offsets, so it must pass the retries instead. */
    private long skipRetries(String group, String topic) {
        long skipped = new DatabaseOffsetAdmin(context)
                .reset(group, new OffsetAdmin.Target(topic, null, OffsetAdmin.Edge.LATEST, null, null))
                .skipped();
        context.await(context.parts()
                .session()
                .run(
                        "counting discarded retries",
                        connection -> new DiscardRows(context.parts().dialect())
                                .add(connection, DiscardReason.GROUP_DELETED, skipped)));
        return skipped;
    }

    private void release(String group, @Nullable String topic) {
        context.await(context.parts()
                .session()
                .run("ending a hold", connection -> context.parts().retention().release(connection, group, topic)));
    }

    @Override
    public boolean isSubscribed(String name, String topic) {
        return context.progress().members().getOrDefault(name, List.of()).stream()
                .anyMatch(member -> member.filters().containsKey(topic));
    }

    @Override
    public Settings settings(String name) {
        return settings(context.catalog().group(name));
    }

    @Override
    public List<Settings> allSettings() {
        return context.catalog().groups().stream().map(this::settings).toList();
    }

    private Settings settings(Group group) {
        boolean isPaused = group.isPaused(context.nowMs());
        Map<String, String> attributes = new TreeMap<>(GroupPause.shown(isPaused, group.attributes()));
        attributes.keySet().removeAll(FLAGS);

        return new Settings(
                group.name(),
                !isPaused,
                true,
                group.isOrdered(),
                1,
                group.attempts() - 1,
                true,
                attributes,
                RetryPolicy.toBackoff(group.retryPolicy()));
    }

    @Override
    public void replace(Settings settings) {
        Rejections.requireDefault("retryQueues", settings.retryQueues(), 1);
        Rejections.requireDefault("notifyMembers", settings.notifyMembers(), true);
        Map<String, String> before = context.catalog()
                .findGroup(settings.name())
                .map(group -> settings(group).attributes())
                .orElse(Map.of());
        declare(
                settings.name(),
                new Change(
                        settings.consumeEnabled(),
                        settings.broadcastEnabled(),
                        settings.ordered(),
                        settings.retriesMax(),
                        settings.retryDelays(),
                        DatabaseTopicAdmin.replacing(before, settings.attributes())));
    }
}
