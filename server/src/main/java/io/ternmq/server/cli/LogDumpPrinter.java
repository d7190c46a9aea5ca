package io.ternmq.server.cli;

import io.ternmq.cli.terminal.Fields;
import io.ternmq.client.json.JsonText;
import io.ternmq.log.index.Marker;
import io.ternmq.log.index.MovedMarker;
import io.ternmq.log.index.Removal;
import io.ternmq.log.recovery.LogDump;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.record.ControlRecord;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

final class LogDumpPrinter implements LogDump.Visitor {

    private final PrintWriter out;
    private final boolean json;
    private final MessageRecord messageRecord = new MessageRecord();
    private long linesLeft;
    private long corruptPosition = -1;

    LogDumpPrinter(PrintWriter out, boolean json, long lineCountMax) {
        this.out = out;
        this.json = json;
        this.linesLeft = lineCountMax;
    }

    /** Returns the position of the first corruption printed, or -1. */
    long corruptPosition() {
        return corruptPosition;
    }

    private void recordCorruption(long position) {
        if (corruptPosition < 0) {
            corruptPosition = position;
        }
    }

    @Override
    public boolean entry(LogDump.Entry entry) {
        Map<String, Object> fields = Fields.of("type", "entry", "position", entry.position());
        fields.put("bytes", entry.bytes());
        fields.put("index", entry.entryIndex());
        fields.put("term", entry.term());
        fields.put("time", Instant.ofEpochMilli(entry.timeMs()));
        fields.put("records", entry.recordCount());
        if (!entry.chained()) {
            recordCorruption(entry.position());
            fields.put("chained", false);
        }
        return print("", fields);
    }

    @Override
    public boolean message(LogDump.Row row, DirectBuffer buffer, int index, int length) {
        Map<String, Object> fields = beginRow("message", row, length);
        fields.put("queueNo", row.queueNo());
        fields.put("offset", row.queueOffset());
        if (row.count() > 1) {
            fields.put("count", row.count());
        }
        String problem = messageRecord.wrap(buffer, index, length).validate();
        if (problem == null) {
            fields.put("topic", messageRecord.topic());
            fields.put("queue", messageRecord.queueId());
            putIfPresent(fields, "id", messageRecord.property(PropertyNames.UNIQUE_KEY));
            putIfPresent(fields, "tag", messageRecord.property(PropertyNames.TAGS));
            putIfPresent(fields, "keys", messageRecord.property(PropertyNames.KEYS));
            fields.put("bodyBytes", messageRecord.bodyLength());
        } else {
            recordCorruption(row.position());
            fields.put("problem", problem);
        }
        return print("  ", fields);
    }

    @Override
    public boolean control(LogDump.Row row, DirectBuffer buffer, int index, int length) {
        Map<String, Object> fields = beginRow("control", row, length);
        fields.put("kind", row.kind());
        if (row.valid()) {
            fields.put("change", change(row.kind(), buffer, index, length));
        }
        return print("  ", fields);
    }

    @Override
    public boolean corrupt(long position, long bytes, String reason) {
        recordCorruption(position);
        Map<String, Object> fields = Fields.of("type", "damage", "position", position);
        fields.put("bytes", bytes);
        fields.put("reason", reason);
        return print("", fields);
    }

    private Map<String, Object> beginRow(String type, LogDump.Row row, int length) {
        Map<String, Object> fields = Fields.of("type", type, "position", row.position());
        fields.put("bytes", length);
        if (!row.valid()) {
            recordCorruption(row.position());
            fields.put("checksum", "wrong");
        }
        return fields;
    }

    private static void putIfPresent(Map<String, Object> fields, String name, @Nullable String value) {
        if (value != null) {
            fields.put(name, value);
        }
    }

    private static String change(int kind, DirectBuffer buffer, int index, int length) {
        try {
            return switch (kind) {
                case Removal.KIND -> Removal.decode(buffer, index, length).toString();
                case Marker.KIND -> Marker.decode(buffer, index).toString();
                case MovedMarker.KIND -> MovedMarker.decode(buffer, index).toString();
                default -> ControlRecord.decode(kind, buffer, index, length).toString();
            };
        } catch (IllegalArgumentException unknown) {
            return "of a kind that this version does not read";
        }
    }

    /** Returns false once the line limit is reached or the output is closed. */
    private boolean print(String indent, Map<String, Object> fields) {
        out.println(json ? JsonText.line(fields) : indent + text(fields));
        return --linesLeft > 0 && !out.checkError();
    }

    private static String text(Map<String, Object> fields) {
        return fields.get("type") + "  "
                + fields.entrySet().stream()
                        .skip(1)
                        .map(field -> field.getKey() + "=" + field.getValue())
                        .collect(Collectors.joining("  "));
    }
}
