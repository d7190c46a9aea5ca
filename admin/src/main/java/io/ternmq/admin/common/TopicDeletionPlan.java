package io.ternmq.admin.common;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What the deletion of a topic would destroy, as far as the caller may see it.
 *
 * @param groups those whose offsets in the topic would be deleted
 */
public record TopicDeletionPlan(
        String topic, long messages, long delayedMessages, List<String> schedules, List<TopicAdmin.TopicGroup> groups) {

    public static TopicDeletionPlan of(AdminAreas admin, String topic) {
        TopicView view = admin.topics().get(topic);
        var plan = new TopicDeletionPlan(
                view.name(),
                view.messages(),
                admin.timers().counts().getOrDefault(view.name(), 0L),
                admin.schedules().list().stream()
                        .map(ScheduleAdmin.Status::schedule)
                        .filter(schedule -> schedule.topic().equals(view.name()))
                        .map(ScheduleAdmin.Schedule::name)
                        .toList(),
                admin.topics().groups(topic));
        Plans.requireComplete(admin);
        return plan;
    }

    public long allMessages() {
        return messages + delayedMessages;
    }

    /** Returns a text such as {@code 5 messages, 2 delayed messages, the offsets of billing}. */
    public String summary() {
        return messages + " messages"
                + (delayedMessages == 0 ? "" : ", " + delayedMessages + " delayed messages")
                + (schedules.isEmpty() ? "" : ", the schedules " + String.join(" ", schedules))
                + groups.stream()
                        .map(each -> ", the offsets of group " + each.group() + " (lag " + each.lagMessages() + ")")
                        .collect(Collectors.joining());
    }
}
