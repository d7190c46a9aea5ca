package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin.DeadLetter;
import io.ternmq.admin.DeadLetterAdmin.Selection;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DecodingFormat;
import io.ternmq.cli.command.MessageFormat;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.OutputLines;
import io.ternmq.client.json.JsonText;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Prints dead letters, oldest first in each shard. */
record DeadLetterPrinter(CommandContext context, boolean isDatabase, DecodingFormat format) {
    private static final int WRITE_BYTES = 64 << 10;

    /** Returns whether there are more than {@code countMax}. */
    boolean print(List<DeadLetterShard> shards, Selection selection, long countMax, boolean json, boolean hex) {
        var lines = new OutputLines();
        long count = 0;
        try {
            for (DeadLetterShard shard : shards) {
                int pageSize = (int) Math.min(Page.LIMIT_MAX - 1L, countMax) + 1;
                for (Iterator<DeadLetter> letters =
                                shard.read(selection, pageSize).iterator();
                        letters.hasNext(); ) {
                    if (count++ == countMax) {
                        return true;
                    }
                    DeadLetter letter = letters.next();
                    lines.add(json ? json(letter) : text(letter, hex));
                    lines.endLine();
                    if (lines.length() >= WRITE_BYTES) {
                        lines.printTo(context.console());
                    }
                }
            }
            return false;
        } finally {
            lines.printTo(context.console());
        }
    }

    private String json(DeadLetter letter) {
        MessageView message = letter.message();
        String origin = Objects.requireNonNullElse(letter.originTopic(), "");
        Map<String, Object> fields = format.fields(message);
        // For a database, scripts expect the original topic, in which the partition is unknown.
        if (isDatabase && !origin.isEmpty()) {
            fields.putAll(Fields.of("topic", origin, "partition", NumberedPartition.UNKNOWN));
        }
        if (message.broker() != null) {
            fields.put("broker", message.broker());
        }
        fields.putAll(Fields.of(
                "originTopic",
                origin,
                "redriven",
                letter.isRedriven(),
                "failure",
                failure(message),
                "failedMs",
                failedMs(message)));
        return JsonText.line(fields);
    }

    private String text(DeadLetter letter, boolean hex) {
        MessageView message = letter.message();
        String failure = failure(message);
        return format.line(message, hex)
                + MessageFormat.escaped("  from=" + Objects.requireNonNullElse(letter.originTopic(), "?")
                        + (letter.isRedriven() ? "  resolved" : "")
                        + (failure.isEmpty()
                                ? ""
                                : "  failed " + Instant.ofEpochMilli(failedMs(message)) + " " + failure));
    }

    private static String failure(MessageView message) {
        return message.properties().getOrDefault(PropertyNames.FAILURE, "");
    }

    private static long failedMs(MessageView message) {
        return MessageProperties.number(message.properties().get(PropertyNames.FAILURE_MS), 0);
    }
}
