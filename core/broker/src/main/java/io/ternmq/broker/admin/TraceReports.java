package io.ternmq.broker.admin;

import io.ternmq.admin.MessageTrace.Deed;
import io.ternmq.admin.MessageTrace.Report;
import io.ternmq.admin.MessageView;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.command.DeletedTopics;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses the trace events that RocketMQ clients write to the trace topic. Events end with the character 0x02 and their
 * fields are separated by 0x01. The first field is the event type; newer clients append more fields.
 */
public final class TraceReports {

    /** The limits of one shard's search for a message's trace messages. */
    public static final int MESSAGES_MAX = 64;

    public static final int BODY_BYTES_MAX = 1024 * 1024;
    private static final String FIELD = "\u0001";
    private static final String REPORT = "\u0002";

    private TraceReports() {}

    /**
     * Returns the events about a message in one shard's trace messages. It skips those about a deleted topic of the
     * same name, which may have had a message with the same id.
     *
     * @param catalog that shard's
     */
    public static List<Report> about(MessageView message, List<MessageView> traces, Catalog catalog) {
        DeletedTopics deleted = DeletedTopics.of(catalog);
        return traces.stream()
                .filter(trace -> !deleted.wasDeletedAfter(
                        message.topic(),
                        OffsetMessageId.decode(trace.offsetId()).position()))
                .flatMap(trace -> about(message.id(), trace.body()).stream())
                .toList();
    }

    /** Returns the events about one message in a trace body, skipping malformed ones. */
    static List<Report> about(String messageId, byte[] body) {
        List<Report> reports = new ArrayList<>();
        for (String line : new String(body, StandardCharsets.UTF_8).split(REPORT, -1)) {
            Report report = report(messageId, line.split(FIELD, -1));
            if (report != null) {
                reports.add(report);
            }
        }
        return reports;
    }

    private static @Nullable Report report(String messageId, String[] fields) {
        try {
            return switch (fields[0]) {
                case "Pub" -> fields.length > 12 && fields[5].equals(messageId) ? sent(fields) : null;
                case "SubBefore" -> fields.length > 5 && fields[5].equals(messageId) ? began(fields) : null;
                case "SubAfter" -> fields.length > 8 && fields[2].equals(messageId) ? handled(fields) : null;
                default -> null;
            };
        } catch (NumberFormatException other) {
            return null;
        }
    }

    private static Report sent(String[] fields) {
        boolean success = Boolean.parseBoolean(fields[fields.length == 13 ? 12 : 13]);
        return new Report(time(fields[1]), Deed.SENT, fields[3], text(fields, 14), Long.parseLong(fields[10]), success);
    }

    private static Report began(String[] fields) {
        return new Report(time(fields[1]), Deed.BEGAN, fields[3], text(fields, 8), null, null);
    }

    private static Report handled(String[] fields) {
        return new Report(
                time(fields[7]),
                Deed.HANDLED,
                fields[8],
                null,
                Long.parseLong(fields[3]),
                Boolean.parseBoolean(fields[4]));
    }

    private static Instant time(String ms) {
        return Instant.ofEpochMilli(Long.parseLong(ms));
    }

    private static @Nullable String text(String[] fields, int index) {
        return fields.length <= index || fields[index].isEmpty() || fields[index].equals("null") ? null : fields[index];
    }
}
