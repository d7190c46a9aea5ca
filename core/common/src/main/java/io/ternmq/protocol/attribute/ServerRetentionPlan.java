package io.ternmq.protocol.attribute;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Page;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.Plans;
import java.util.List;

/**
 * What a change of the server's retention would delete at once.
 *
 * @param messages those of the topics that have no retention time of their own
 * @param deleted an estimate, which takes no account of the messages that groups still need
 */
public record ServerRetentionPlan(long messages, long deleted) {
    /** Both limits are 0 if there is none. */
    public static ServerRetentionPlan of(AdminAreas admin, long timeMs, long logBytesMax) {
        var all = new TopicAdmin.Selection("", true);
        List<TopicView> topics =
                Page.<TopicView>all(page -> admin.topics().list(all, TopicAdmin.Sort.NAME, page)).stream()
                        .filter(topic -> topic.purpose() != TopicAdmin.Purpose.SYSTEM && !topic.compacted())
                        .filter(topic -> TopicRetention.of(topic.attributes()).timeMs() == TopicRetention.DEFAULT)
                        .toList();
        long messages = topics.stream().mapToLong(TopicView::messages).sum();
        long bytes = topics.stream().mapToLong(TopicView::bytes).sum();
        long bySize =
                logBytesMax == 0 || bytes <= logBytesMax ? 0 : (long) (messages * (1 - (double) logBytesMax / bytes));
        long byTime = topics.stream()
                .filter(topic -> timeMs > 0 && topic.messages() > 0)
                .mapToLong(topic -> AdminException.ifFound(() -> admin.topics().countOlder(topic.name(), timeMs))
                        .orElse(0L))
                .sum();
        Plans.requireComplete(admin);
        return new ServerRetentionPlan(messages, Math.max(byTime, bySize));
    }
}
