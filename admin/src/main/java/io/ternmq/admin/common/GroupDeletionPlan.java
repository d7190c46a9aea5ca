package io.ternmq.admin.common;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.Merges;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.Owed;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a group would lose if it were deleted, or if a topic were removed from it.
 *
 * @param unconsumed the messages that the group would never handle, including the retries that are not due yet
 * @param owed the same messages by state, and the dead letters, which stay
 */
public record GroupDeletionPlan(String group, int members, long unconsumed, List<Offsets> topics, List<Owed> owed) {
    /** @param offsets a reset to these restores the group's position */
    public record Offsets(String topic, long unconsumed, List<NumberedOffset> offsets) {
        private Offsets merge(Offsets other) {
            return new Offsets(topic, unconsumed + other.unconsumed, Merges.concat(offsets, other.offsets));
        }
    }

    public static GroupDeletionPlan of(AdminAreas admin, String group) {
        GroupView view = admin.groups().get(group);
        List<Owed> owed = owed(admin, view);
        Plans.requireComplete(admin);
        return of(view, view.topics(), owed);
    }

    /** Throws as {@link io.ternmq.admin.GroupAdmin#removeTopic} would. */
    public static GroupDeletionPlan ofTopic(AdminAreas admin, String group, String topic) {
        GroupView view = admin.groups().get(group);
        TopicRemoval.requireUnsubscribed(admin.groups(), group, topic);
        List<Owed> owed = owed(admin, view).stream()
                .filter(each -> each.topic().equals(topic))
                .toList();
        Plans.requireComplete(admin);
        List<GroupView.TopicProgress> only = view.topics().stream()
                .filter(each -> each.topic().equals(topic))
                .toList();
        if (only.isEmpty()) {
            throw TopicRemoval.notConsumed(group, topic);
        }
        return of(view, only, owed);
    }

    private static List<Owed> owed(AdminAreas admin, GroupView group) {
        String name = group.name();
        try {
            return admin.groups().owed(name);
        } catch (AdminException rejection) {
            if (!rejection.isUnsupported()) {
                throw rejection;
            }
        }
        // A leader of version 0.6 reports only the lag and the delayed messages.
        Stream<Owed> lags = group.topics().stream()
                .map(each ->
                        new Owed(name, each.topic(), each.lagMessages(), 0, 0, 0, 0, each.lagSeconds() * 1_000, 0));
        Owed retrying = Owed.retrying(name, admin.timers().counts().getOrDefault(Owed.retryTopic(name), 0L));
        return Merges.byKey(
                Stream.concat(lags, Stream.of(retrying)).filter(Owed::hasMessages), Owed::topic, Owed::merge);
    }

    private static GroupDeletionPlan of(GroupView group, List<GroupView.TopicProgress> topics, List<Owed> owed) {
        Stream<Offsets> offsets = topics.stream().map(each -> new Offsets(each.topic(), 0, each.offsets()));
        Stream<Offsets> counts = owed.stream()
                .filter(each -> each.unconsumed() > 0)
                .map(each -> new Offsets(each.topic(), each.unconsumed(), List.of()));
        return new GroupDeletionPlan(
                group.name(),
                group.members(),
                owed.stream().mapToLong(Owed::unconsumed).sum(),
                Merges.byKey(Stream.concat(offsets, counts), Offsets::topic, Offsets::merge),
                owed);
    }
}
