package io.ternmq.admin.common;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.NumberedOffset;
import java.util.List;

/**
 * What a group would lose if it were deleted, or if a topic were removed from it.
 *
 * @param unconsumed the messages that their topics would no longer keep for the group
 */
public record GroupDeletionPlan(String group, int members, long unconsumed, List<Offsets> topics) {
    /** @param offsets a reset to these restores the group's position */
    public record Offsets(String topic, long unconsumed, List<NumberedOffset> offsets) {}

    public static GroupDeletionPlan of(AdminAreas admin, String group) {
        GroupView view = admin.groups().get(group);
        Plans.requireComplete(admin);
        return of(view, view.topics());
    }

    /** Throws as {@link io.ternmq.admin.GroupAdmin#removeTopic} would. */
    public static GroupDeletionPlan ofTopic(AdminAreas admin, String group, String topic) {
        GroupView view = admin.groups().get(group);
        TopicRemoval.requireUnsubscribed(admin.groups(), group, topic);
        Plans.requireComplete(admin);
        List<GroupView.TopicProgress> only = view.topics().stream()
                .filter(each -> each.topic().equals(topic))
                .toList();
        if (only.isEmpty()) {
            throw TopicRemoval.notConsumed(group, topic);
        }
        return of(view, only);
    }

    private static GroupDeletionPlan of(GroupView group, List<GroupView.TopicProgress> topics) {
        return new GroupDeletionPlan(
                group.name(),
                group.members(),
                topics.stream().mapToLong(GroupView.TopicProgress::lagMessages).sum(),
                topics.stream()
                        .map(each -> new Offsets(each.topic(), each.lagMessages(), each.offsets()))
                        .toList());
    }
}
