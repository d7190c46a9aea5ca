package io.ternmq.jdbc.admin;

import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageTrace;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.SentMessage;
import io.ternmq.admin.common.MergedScan;
import io.ternmq.admin.common.PageSize;
import io.ternmq.admin.common.ScanCursor;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.admin.common.TraceRules;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The stored messages of a queue in a database. */
record DatabaseMessageAdmin(AdminContext context, Resender resender) implements MessageAdmin {

    @Override
    public Page<MessageView> browse(MessageQuery query, Page.Request page) {
        Page<LogEntry> found = LogScan.of(context.rows(), ranges(query), query, page.after(), page.limit())
                .page(page.limit());
        return found.withItems(context.rows().views(found.items(), query.bodyBytesMax()));
    }

    @Override
    public Tail tail(MessageQuery query, String cursor, int limit) {
        PageSize.checkCount(limit);
        if (cursor.isEmpty()) {
            var ends = new ScanCursor(ranges(query).stream().collect(Collectors.toMap(LogRange::id, LogRange::end)));
            return new Tail(List.of(), ends.text(), false);
        }
        MergedScan<LogEntry> scan = LogScan.of(context.rows(), ranges(query), query, cursor, limit);
        return new Tail(
                context.rows().views(scan.take(limit), query.bodyBytesMax()), scan.cursor(), !scan.isFinished());
    }

    private List<LogRange> ranges(MessageQuery query) {
        List<LogRange> ranges = context.catalog().topic(query.topic()).select(query.partition());
        MergedScan.checkPartitions(ranges.size(), LogScan.PARTITIONS_MAX);
        return ranges;
    }

    @Override
    public MessageView get(String topic, String id) {
        return context.rows().whole(find(topic, id));
    }

    private LogEntry find(String topic, String id) {
        return searchIn(List.of(context.catalog().topic(topic))).get(topic, id);
    }

    @Override
    public List<MessageView> byKey(String topic, String key, int countMax, int bodyBytesMax) {
        return searchIn(List.of(context.catalog().topic(topic))).byKey(key, countMax, bodyBytesMax);
    }

    @Override
    public List<MessageView> search(String text, int countMax, int bodyBytesMax) {
        return searchIn(context.catalog().topics()).search(text, countMax, bodyBytesMax);
    }

    private SearchRules<LogEntry> searchIn(List<TopicState> topics) {
        return new SearchRules<>(new LogSearch(context.rows(), topics));
    }

    @Override
    public MessageTrace trace(String topic, String id) {
        return new TraceRules(new DatabaseTrace(context, get(topic, id), group -> true)).trace();
    }

    @Override
    public MessageTrace traceIn(String topic, String id, List<String> groups) {
        return new TraceRules(new DatabaseTrace(context, get(topic, id), Set.copyOf(groups)::contains)).trace();
    }

    @Override
    public SentMessage resend(String topic, String id, Edit edit) {
        return resender.resend(find(topic, id), Objects.requireNonNullElse(edit.topic(), topic), edit);
    }
}
