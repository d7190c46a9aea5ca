package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageTrace;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.SentMessage;
import io.ternmq.broker.admin.TraceReports;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.naming.Names;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The messages of all shards. */
record AllMessages(ShardCalls calls) implements MessageAdmin {
    private static final Comparator<MessageView> OLDEST_FIRST = Comparator.comparing(MessageView::stored);

    /**
     * The length of the log position at the end of an offset id. Positions are not unique across shards, so the shard
     * is identified by the rest of the id, which is the broker's address.
     */
    private static final int POSITION_CHARS = 16;

    @Override
    public Page<MessageView> browse(MessageQuery query, Page.Request page) {
        if (query.offset() != null) {
            throw calls.shardRequired();
        }
        return new MessagePages<MessageView>(calls, message -> message, query.newestFirst())
                .merge((admin, part) -> admin.messages().browse(query, part), page);
    }

    @Override
    public Records read(String topic, int partition, long offset, int countMax, int codecs) {
        throw calls.shardRequired();
    }

    @Override
    public Tail tail(MessageQuery query, String cursor, int limit) {
        List<String> cursors = MessagePages.split(cursor, calls.shards().size());
        var parts = calls.successful(calls.each(
                calls.shards(), (shard, admin) -> admin.messages().tail(query, cursors.get(shard.number()), limit)));
        Map<Integer, Long> shares = parts.stream()
                .flatMap(part -> part.value().items().stream()
                        .map(message -> Map.entry(part.shard().number(), message)))
                .sorted(Map.Entry.comparingByValue(OLDEST_FIRST))
                .limit(limit)
                .collect(Collectors.groupingBy(Map.Entry::getKey, Collectors.counting()));

        List<MessageView> items = new ArrayList<>();
        boolean isBehind = false;
        for (var part : parts) {
            int number = part.shard().number();
            int share = shares.getOrDefault(number, 0L).intValue();
            Tail tail = part.value();
            if (share < tail.items().size()) { // only the shard can make a cursor for the first that does not fit
                tail = share == 0
                        ? new Tail(List.of(), cursors.get(number), true)
                        : calls.of(part.shard()).messages().tail(query, cursors.get(number), share);
            }
            items.addAll(tail.items());
            isBehind |= tail.isBehind();
            cursors.set(number, tail.cursor());
        }
        items.sort(OLDEST_FIRST);
        return new Tail(items, String.join(MessagePages.SEPARATOR, cursors), isBehind);
    }

    @Override
    public MessageView get(String topic, String id) {
        return find(id, admin -> admin.messages().get(topic, id), message -> message)
                .value();
    }

    @Override
    public List<MessageView> byKey(String topic, String key, int countMax, int bodyBytesMax) {
        return newest(calls.items(admin -> admin.messages().byKey(topic, key, countMax, bodyBytesMax)), countMax);
    }

    @Override
    public List<MessageView> search(String text, int countMax, int bodyBytesMax) {
        // Another shard may have a message at the position of an offset id.
        Stream<MessageView> found = calls.items(admin -> admin.messages().search(text, countMax, bodyBytesMax));
        return newest(
                found.filter(message -> calls.shards().size() == 1
                        || hasId(message, text)
                        || message.keys().contains(text)),
                countMax);
    }

    @Override
    public MessageTrace trace(String topic, String id) {
        return traceWith(topic, id, messages -> messages.trace(topic, id));
    }

    @Override
    public MessageTrace traceIn(String topic, String id, List<String> groups) {
        return traceWith(topic, id, messages -> messages.traceIn(topic, id, groups));
    }

    private MessageTrace traceWith(String topic, String id, Function<MessageAdmin, MessageTrace> inShard) {
        ShardHandle own = find(id, admin -> admin.messages().get(topic, id), message -> message)
                .shard();
        MessageTrace trace = inShard.apply(calls.of(own).messages());
        MessageView message = trace.message();
        List<MessageTrace.Report> reports = new ArrayList<>(trace.reports());
        // RocketMQ's clients send their trace events to any shard.
        for (var part : calls.successful(calls.each(admin -> admin.messages()
                .byKey(Names.TRACE_TOPIC, message.id(), TraceReports.MESSAGES_MAX, TraceReports.BODY_BYTES_MAX)))) {
            if (part.shard().number() != own.number()) {
                reports.addAll(
                        TraceReports.about(message, part.value(), part.shard().catalog()));
            }
        }
        reports.sort(Comparator.comparing(MessageTrace.Report::time));
        return new MessageTrace(
                message, trace.groups(), List.copyOf(reports), !reports.isEmpty(), trace.truncated(), trace.hidden());
    }

    @Override
    public SentMessage resend(String topic, String id, Edit edit) {
        return shardOf(topic, id).messages().resend(topic, id, edit);
    }

    private static List<MessageView> newest(Stream<MessageView> found, int countMax) {
        return found.sorted(OLDEST_FIRST.reversed()).limit(countMax).toList();
    }

    AdminAreas shardOf(String topic, String id) {
        return calls.of(find(id, admin -> admin.messages().get(topic, id), message -> message)
                .shard());
    }

    /**
     * Returns the result of the shard that has the message. Throws if no shard returned the message. If a shard was
     * unreachable, its failure is the one thrown, because that shard might have the message.
     */
    <T> ShardCalls.Part<T> find(String id, Function<AdminAreas, T> lookup, Function<T, MessageView> message) {
        List<ShardCalls.Part<T>> parts = calls.each(lookup);
        for (ShardCalls.Part<T> part : parts) {
            if (part.isSuccess() && hasId(message.apply(part.value()), id)) {
                return part;
            }
        }
        return Stream.concat(
                        parts.stream().filter(ShardCalls.Part::isUnreachable),
                        parts.stream().filter(part -> !part.isSuccess()))
                .findFirst()
                .<ShardCalls.Part<T>>map(part -> {
                    throw part.failure();
                })
                .orElse(parts.get(0));
    }

    private static boolean hasId(MessageView message, String id) {
        String offsetId = message.offsetId();
        return message.id().equals(id)
                || (id.length() == offsetId.length()
                        && id.regionMatches(true, 0, offsetId, 0, offsetId.length() - POSITION_CHARS));
    }
}
