package io.ternmq.runtime.consume;

import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.admin.NameEscaping;
import java.util.List;

/**
 * The retry topic of a group whose members are assigned partitions. Every engine stores sent-back messages there, and
 * the members consume it too.
 */
final class RetryTopic {

    private static final String PREFIX = "%RETRY%";
    private static final String DEAD_LETTERS = "%DLQ%";

    private RetryTopic() {}

    static boolean contains(Partition partition) {
        return partition.topic().startsWith(PREFIX);
    }

    /** Returns a plan that routes each retried message to the handler of its original topic. */
    static TopicPlan of(ConsumerPlan plan) {
        return new TopicPlan(
                PREFIX + plan.group(),
                Filter.all(),
                1,
                messages -> origin(messages.get(0).partition().topic(), plan.topics())
                        .handler()
                        .handle(messages));
    }

    /**
     * Finds the subscription whose handler gets a retried message. If the message's topic is not subscribed, falls
     * back to a subscribed dead-letter topic, because a retried dead letter still names its original topic.
     */
    private static TopicPlan origin(String name, List<TopicPlan> topics) {
        return topics.stream()
                .filter(topic -> NameEscaping.escape(topic.topic()).equals(NameEscaping.escape(name)))
                .findFirst()
                .or(() -> topics.stream()
                        .filter(topic -> topic.topic().startsWith(DEAD_LETTERS))
                        .findFirst())
                .orElseThrow(() -> new IllegalStateException("topic: '" + name + "' (expected: one of the group's)"));
    }
}
