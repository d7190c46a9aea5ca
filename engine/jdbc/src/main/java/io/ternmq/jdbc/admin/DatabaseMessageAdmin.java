package io.ternmq.jdbc.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageTrace;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.SentMessage;
import io.ternmq.admin.common.PageSize;
import io.ternmq.jdbc.admin.LogSearch.Criterion;
import java.util.List;
import java.util.Objects;

/** The stored messages of a queue in a database. */
record DatabaseMessageAdmin(AdminContext context, Resender resender) implements MessageAdmin {

    @Override
    public Page<MessageView> browse(MessageQuery query, Page.Request page) {
        LogScan scan = new LogScan(context.rows(), ranges(query), query, page.after());
        List<MessageView> messages = context.rows().views(scan.take(page.limit()), query.bodyBytesMax());
        return new Page<>(messages, scan.hasMore() ? scan.cursor() : null);
    }

    @Override
    public Tail tail(MessageQuery query, String cursor, int limit) {
        Rejections.checkCount(limit);
        if (cursor.isEmpty()) {
            return new Tail(List.of(), LogScan.cursorAtEnd(ranges(query)));
        }
        LogScan scan = new LogScan(context.rows(), ranges(query), query, cursor);
        return new Tail(context.rows().views(scan.take(limit), query.bodyBytesMax()), scan.cursor());
    }

    private List<LogRange> ranges(MessageQuery query) {
        List<LogRange> ranges = context.catalog().topic(query.topic()).select(query.partition());
        if (ranges.size() > LogScan.PARTITIONS_MAX) {
            throw AdminException.invalid("partition: none (expected: one, since the topic has " + ranges.size()
                    + " and at most " + LogScan.PARTITIONS_MAX + " can be browsed together)");
        }
        return ranges;
    }

    @Override
    public MessageView get(String topic, String id) {
        return context.rows().whole(find(topic, id));
    }

    private LogEntry find(String topic, String id) {
        return context.search().get(context.catalog().topic(topic), id);
    }

    @Override
    public List<MessageView> byKey(String topic, String key, int countMax, int bodyBytesMax) {
        Rejections.checkCount(countMax);
        return views(
                context.search().newest(context.catalog().topic(topic).parts(), Criterion.key(key), countMax),
                bodyBytesMax);
    }

    @Override
    public List<MessageView> search(String text, int countMax, int bodyBytesMax) {
        Rejections.checkCount(countMax);
        List<TopicState> topics = context.catalog().topics();
        List<LogRange> ranges =
                topics.stream().flatMap(topic -> topic.parts().stream()).toList();
        return views(
                context.search()
                        .atOffsetId(topics, text)
                        .map(List::of)
                        .orElseGet(() -> context.search()
                                .newest(ranges, Criterion.id(text).or(Criterion.key(text)), countMax)),
                bodyBytesMax);
    }

    private List<MessageView> views(List<LogEntry> entries, int bodyBytesMax) {
        PageSize size = new PageSize();
        return context.rows()
                .views(
                        entries.stream()
                                .takeWhile(entry -> size.add(
                                        entry.view(LogRows.NO_BODY), Math.min(entry.bodyBytes(), bodyBytesMax)))
                                .toList(),
                        bodyBytesMax);
    }

    @Override
    public MessageTrace trace(String topic, String id) {
        return new DatabaseTrace(context, find(topic, id)).build();
    }

    @Override
    public SentMessage resend(String topic, String id, Edit edit) {
        return resender.resend(find(topic, id), Objects.requireNonNullElse(edit.topic(), topic), edit);
    }
}
