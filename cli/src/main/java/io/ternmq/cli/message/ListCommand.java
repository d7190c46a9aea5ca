package io.ternmq.cli.message;

import io.ternmq.InvalidRequestException;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DecodedRecord;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.argument.MessageTexts;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DecodingFormat;
import io.ternmq.cli.command.MessageLine;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.OutputLines;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.protocol.filter.JsonField;
import io.ternmq.protocol.message.KeyLookup;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description = {
            "Browses a topic's messages, partition by partition, without consuming them. Can also look "
                    + "messages up by key or id, and search their bodies.",
            "With --json it prints a line for each message, as 'tern sub --json' does."
        },
        footer = {
            "  tern list orders --max 5",
            "  tern list orders --partition 0 --from-offset 1000",
            "  tern list orders --from-time 2026-01-31T12:00:00Z --json",
            "  tern list orders --key 42",
            "  tern list orders --field customer.id=42 --from-time '2h ago' --to-time '1h ago'"
        })
final class ListCommand extends QueueCommand {
    private static final int WRITE_BYTES = 64 << 10;

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Option(names = "--partition", paramLabel = "N", description = "only this partition, numbered across all shards")
    private @Nullable Integer partition;

    @Option(names = "--queue", paramLabel = "N", description = "only the partition with this index in each shard")
    private @Nullable Integer queueId;

    @Option(names = "--from-offset", paramLabel = "N", description = "start at this offset in each partition")
    private @Nullable Long fromOffset;

    @Option(
            names = "--from-time",
            paramLabel = "TIME",
            description = "start with messages stored at this time: '1h ago', '2026-01-31 12:00'")
    private @Nullable String fromTime;

    @Option(names = "--to-time", paramLabel = "TIME", description = "only messages stored before this time")
    private @Nullable String toTime;

    @Option(names = "--text", paramLabel = "TEXT", description = "only messages whose body contains this text")
    private @Nullable String text;

    @Option(
            names = "--field",
            paramLabel = "PATH=VALUE",
            description = "only messages whose JSON or decoded body has this value, such as customer.id=42")
    private @Nullable String field;

    @Option(names = "--max", paramLabel = "N", description = "maximum number of messages (default: ${DEFAULT-VALUE})")
    private int countMax = 20;

    @Option(names = "--key", paramLabel = "KEY", description = "only messages with this key")
    private @Nullable String key;

    @Option(names = "--ordering-key", paramLabel = "KEY", description = "only messages with this ordering key")
    private @Nullable String orderingKey;

    @Option(names = "--binary-key", paramLabel = "HEX", description = "only messages with this key, such as 0x00ff")
    private @Nullable String binaryKey;

    @Option(names = "--id", paramLabel = "ID", description = "only the message with this id")
    private @Nullable String id;

    @Option(names = "--hex", description = "show bodies in hex, and decode none")
    private boolean hex;

    private final OutputLines lines = new OutputLines();
    private @Nullable JsonField condition;
    private int shownCount;
    private long undecodedCount;
    private boolean hasPaused;

    ListCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        Ranges.check("--max", countMax, 1, Integer.MAX_VALUE);
        if (key != null) {
            MessageTexts.checkKey("--key", key);
        }
        if (key != null && binaryKey != null) {
            throw new UsageException("--key and --binary-key together (expected: one of them)");
        }
        String wanted = binaryKey == null ? key : KeyLookup.textOf(MessageTexts.hex("--binary-key", binaryKey));
        if (fromOffset != null && fromTime != null) {
            throw new UsageException("--from-offset and --from-time together (expected: one of them)");
        }
        if (partition != null && queueId != null) {
            throw new UsageException("--partition and --queue together (expected: one of them)");
        }
        if (id != null && isSearch()) {
            throw new UsageException(
                    "--id together with --text, --field, --ordering-key or --to-time (expected: one of them)");
        }
        try {
            condition = field == null ? null : JsonField.parse("--field", field);
        } catch (AdminException malformed) {
            throw new UsageException(malformed.detail());
        }
        try (var format = new DecodingFormat(context, server, hex)) {
            try {
                return server.administer(
                        context,
                        admin -> list(
                                new TopicBrowser(admin, topic, !server.isDatabase(), this::onPause), wanted, format));
            } catch (UnsupportedException noAdminInterface) {
                try (TernMQ queue = server.api(context, Map.of("io.threads", "1"))) {
                    return list(new PulledTopic(queue, topic), wanted, format);
                }
            }
        } finally {
            lines.printTo(context.console());
        }
    }

    private boolean isSearch() {
        return text != null || field != null || toTime != null || orderingKey != null;
    }

    private int list(TopicListing listing, @Nullable String wanted, DecodingFormat format) {
        List<PartitionView> all = listing.existingPartitions();
        if (id != null) {
            show(
                    listing.byId(id)
                            .orElseThrow(() ->
                                    new InvalidRequestException("no message with id '" + id + "' in topic " + topic)),
                    format);
            return ExitStatus.OK;
        }
        // The key index knows neither partitions nor positions.
        boolean isWholeTopic = partition == null && queueId == null && fromOffset == null && fromTime == null;
        Optional<Stream<MessageView>> indexed =
                wanted != null && isWholeTopic && !isSearch() ? listing.fromIndex(wanted, countMax) : Optional.empty();
        indexed.ifPresentOrElse(
                found -> found.forEach(message -> show(message, format)),
                () -> browse(listing, chosen(all), wanted, format));
        if (undecodedCount > 0) {
            context.err()
                    .println("tern list: " + undecodedCount + " messages could not be decoded, and were not searched");
        }
        // Looking for one more match could scan the rest of the topic.
        context.reportCut(
                "list",
                shownCount == countMax && (wanted != null || isSearch() || countMax < storedCount(chosen(all))),
                "raise --max");
        return ExitStatus.OK;
    }

    private void show(MessageView message, DecodingFormat format) {
        if (common.json()) {
            lines.add(format.json(message));
        } else {
            format.addLine(lines, MessageLine.of(message), hex);
        }
        endLine();
    }

    private void endLine() {
        shownCount++;
        lines.endLine();
        if (lines.length() >= WRITE_BYTES) {
            lines.printTo(context.console());
        }
    }

    private long storedCount(List<PartitionView> partitions) {
        return partitions.stream()
                .mapToLong(each -> Math.max(
                        0, each.endOffset() - Math.max(each.firstOffset(), fromOffset == null ? 0 : fromOffset)))
                .sum();
    }

    private List<PartitionView> chosen(List<PartitionView> all) {
        List<PartitionView> chosen = all.stream()
                .filter(each -> queueId == null || each.partition() == queueId)
                .filter(each -> partition == null || (partition >= 0 && NumberedPartition.numberOf(each) == partition))
                .toList();
        if (chosen.isEmpty() && partition != null) {
            throw new UsageException("--partition: '" + partition + "' (expected: "
                    + NumberedPartition.expected(
                            all.stream().map(NumberedPartition::numberOf).toList()) + ")");
        }
        if (chosen.isEmpty() && queueId != null) {
            throw new UsageException("--queue: '" + queueId + "' (expected: 0.." + (all.size() - 1) + ")");
        }
        return chosen;
    }

    private void browse(
            TopicListing listing, List<PartitionView> partitions, @Nullable String wanted, DecodingFormat format) {
        Instant from = time("--from-time", fromTime);
        Instant to = time("--to-time", toTime);
        if (from != null && to != null && to.isBefore(from)) {
            throw new UsageException("--to-time: '" + toTime + "' (expected: not before --from-time)");
        }
        // The engine can look for the value's text in JSON, but Avro and Protobuf store numbers in binary.
        String part = text != null || condition == null || listing.hasSchemas() ? text : condition.plainText();
        var search = new TopicListing.Search(from, to, wanted, orderingKey, part);
        long offset = fromOffset == null ? 0 : Ranges.check("--from-offset", fromOffset, 0, Long.MAX_VALUE);
        for (PartitionView each : partitions) {
            int leftCount = countMax - shownCount;
            if (leftCount == 0 || offset >= each.endOffset()) {
                continue;
            }
            if (common.json() || wanted != null || isSearch()) {
                listing.read(each, offset, search, condition == null ? leftCount : Page.LIMIT_MAX)
                        .filter(message -> hasField(message, format))
                        .limit(leftCount)
                        .forEach(message -> show(message, format));
            } else {
                listing.readLines(each, offset, from, leftCount, line -> {
                    format.addLine(lines, line, hex);
                    endLine();
                });
            }
        }
    }

    private @Nullable Instant time(String option, @Nullable String value) {
        return value == null
                ? null
                : Instant.ofEpochMilli(
                        TimeArgument.any(option, value, context.clock().time()));
    }

    private boolean hasField(MessageView message, DecodingFormat format) {
        if (condition == null) {
            return true;
        }
        DecodedRecord decoded = format.decode(message.body());
        return switch (decoded.outcome()) {
            case PLAIN -> condition.matches(message.body());
            case DECODED -> condition.matches(decoded.text().getBytes(StandardCharsets.UTF_8));
            case PENDING, UNAVAILABLE ->
                throw new UnavailableException(
                        "the search needs schema " + decoded.schemaId() + ", but " + decoded.text());
            case UNDECODABLE -> {
                undecodedCount++;
                yield false;
            }
        };
    }

    /** Without this notice, a long search would look like one that hangs or has found nothing. */
    private void onPause() {
        if (!hasPaused) {
            hasPaused = true;
            context.err()
                    .println("tern list: still searching " + topic + "; --from-time or --partition narrows the search");
            context.err().flush();
        }
    }
}
