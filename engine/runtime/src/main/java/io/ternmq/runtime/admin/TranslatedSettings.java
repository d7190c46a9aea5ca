package io.ternmq.runtime.admin;

import static io.ternmq.runtime.admin.AdminValues.changed;
import static io.ternmq.runtime.admin.AdminValues.changes;

import io.ternmq.GroupSettings;
import io.ternmq.TopicSettings;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Reads and changes the settings of topics and groups. */
final class TranslatedSettings {

    /** RocketMQ's lists of retry delays start with two unused entries. */
    private static final int UNUSED_DELAYS = 2;

    private static final GroupAdmin.Change NO_CHANGE = new GroupAdmin.Change(null, null, null, null, null, null);

    private TranslatedSettings() {}

    static TopicSettings of(TopicView topic) {
        return new TopicSettings(topic.partitions(), topic.readable(), topic.writable(), topic.attributes());
    }

    static TopicSettings change(TopicAdmin topics, String name, UnaryOperator<TopicSettings> change) {
        TopicSettings before = of(topics.get(name));
        TopicSettings after = change.apply(before);
        return after.equals(before)
                ? before
                : of(topics.update(
                        name,
                        new TopicAdmin.Change(
                                changed(before.partitions(), after.partitions()),
                                null,
                                null,
                                changed(before.readable(), after.readable()),
                                changed(before.writable(), after.writable()),
                                changes(before.attributes(), after.attributes()))));
    }

    static GroupSettings of(GroupAdmin.Settings group) {
        return new GroupSettings(
                group.consumeEnabled(),
                group.ordered(),
                (int) Math.min(Integer.MAX_VALUE, group.retriesMax() + 1L),
                delaysMs(group.retryDelays()).stream().map(Duration::ofMillis).toList(),
                group.attributes());
    }

    static GroupSettings change(GroupAdmin groups, String name, UnaryOperator<GroupSettings> change) {
        GroupSettings before = of(getOrCreate(groups, name));
        GroupSettings after = change.apply(before);
        if (after.equals(before)) {
            return before;
        }
        groups.put(
                name,
                new GroupAdmin.Change(
                        changed(before.enabled(), after.enabled()),
                        null,
                        changed(before.ordered(), after.ordered()),
                        changed(before.attempts() - 1, after.attempts() - 1),
                        changed(backoff(before), backoff(after)),
                        changes(before.attributes(), after.attributes())));
        return of(groups.settings(name));
    }

    static GroupAdmin.Settings getOrCreate(GroupAdmin groups, String name) {
        try {
            return groups.settings(name);
        } catch (AdminException rejection) {
            if (rejection.kind() != AdminException.Kind.NOT_FOUND) {
                throw rejection;
            }
            groups.put(name, NO_CHANGE);
            return groups.settings(name);
        }
    }

    private static GroupAdmin.Backoff backoff(GroupSettings group) {
        return group.retryDelays().isEmpty()
                ? GroupAdmin.Backoff.CLASSIC
                : GroupAdmin.Backoff.of(
                        group.retryDelays().stream().map(Duration::toMillis).toList());
    }

    private static List<Long> delaysMs(GroupAdmin.Backoff backoff) {
        List<Long> listed = backoff.delaysMs();
        if (listed != null && !listed.isEmpty()) {
            return listed.subList(Math.min(UNUSED_DELAYS, listed.size() - 1), listed.size());
        }
        List<Long> growing = new ArrayList<>();
        long delayMs = backoff.initialMs();
        for (; backoff.multiplier() > 1 && delayMs > 0 && delayMs < backoff.maxMs(); delayMs *= backoff.multiplier()) {
            growing.add(delayMs);
        }
        if (backoff.multiplier() > 0) {
            growing.add(Math.min(delayMs, backoff.maxMs()));
        }
        return growing;
    }
}
