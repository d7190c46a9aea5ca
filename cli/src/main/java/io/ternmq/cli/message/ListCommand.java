package io.ternmq.cli.message;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.argument.MessageTexts;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.client.QueueAccess;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.MessageFormat;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.engine.OffsetRange;
import io.ternmq.protocol.message.KeyLookup;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description = {
            "Browses a topic's messages, queue by queue, without consuming them. Can also look "
                    + "messages up by key or id.",
            "With --json it prints a line for each message, as 'tern sub --json' does."
        },
        footer = {
            "  tern list orders --max 5",
            "  tern list orders --partition 0 --from-offset 1000",
            "  tern list orders --from-time 2026-01-31T12:00:00Z --json",
            "  tern list orders --key 42"
        })
final class ListCommand extends QueueCommand {

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Option(names = "--partition", paramLabel = "N", description = "only this partition, numbered across all shards")
    private @Nullable Integer partition;

    @Option(names = "--queue", paramLabel = "N", description = "only this queue of each shard")
    private @Nullable Integer queueId;

    @Option(names = "--from-offset", paramLabel = "N", description = "start at this offset in each queue")
    private @Nullable Long fromOffset;

    @Option(
            names = "--from-time",
            paramLabel = "TIME",
            description = "start with messages stored at this time: '1h ago', '2026-01-31 12:00'")
    private @Nullable String fromTime;

    @Option(names = "--max", paramLabel = "N", description = "maximum number of messages (default: ${DEFAULT-VALUE})")
    private int countMax = 20;

    @Option(names = "--key", paramLabel = "KEY", description = "only messages with this key")
    private @Nullable String key;

    @Option(names = "--binary-key", paramLabel = "HEX", description = "only messages with this key, such as 0x00ff")
    private @Nullable String binaryKey;

    @Option(names = "--id", paramLabel = "ID", description = "only the message with this id")
    private @Nullable String id;

    @Option(names = "--hex", description = "show bodies in hex")
    private boolean hex;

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
        try (QueueAccess queue = server.queue(context, false)) {
            String stored = NameEscaping.escape(topic);
            List<Partition> all = queue.get(stored);
            if (id != null) {
                MessageDetails message = queue.byId(stored, id)
                        .orElseThrow(
                                () -> new InvalidRequestException("no message with id '" + id + "' in topic " + topic));
                show(message);
            } else if (wanted != null) {
                queue.byKey(stored, wanted, countMax).stream().limit(countMax).forEach(this::show);
            } else {
                Map<Partition, Integer> numbers = queue.partitionNumbers(stored);
                browse(queue, queues(all, each -> numbers.getOrDefault(each, NumberedPartition.UNKNOWN)));
            }
        }
        return ExitStatus.OK;
    }

    private List<Partition> queues(List<Partition> all, ToIntFunction<Partition> numbers) {
        if (partition != null) {
            return List.of(numbered(all, numbers, partition));
        }
        List<Partition> chosen = all.stream()
                .filter(queue -> queueId == null || queue.id() == queueId)
                .toList();
        if (chosen.isEmpty()) {
            throw new UsageException("--queue: '" + queueId + "' (expected: 0.." + (all.size() - 1) + ")");
        }
        return chosen;
    }

    private static Partition numbered(List<Partition> all, ToIntFunction<Partition> numbers, int number) {
        return all.stream()
                .filter(each -> number >= 0 && numbers.applyAsInt(each) == number)
                .findFirst()
                .orElseThrow(() -> new UsageException("--partition: '" + number + "' (expected: "
                        + NumberedPartition.expected(
                                all.stream().map(numbers::applyAsInt).toList()) + ")"));
    }

    private void browse(QueueAccess access, List<Partition> queues) {
        int left = countMax;
        for (Partition queue : queues) {
            OffsetRange range = access.range(queue);
            long offset = Math.max(first(access, queue), range.begin());
            while (offset < range.end() && left > 0) {
                var response = access.read(queue, offset, Math.min(left, CliConnection.TOOLS_COUNT_MAX));
                response.messages().forEach(this::show);
                left -= response.messages().size();
                if (response.nextOffset() <= offset) {
                    break;
                }
                offset = response.nextOffset();
            }
        }
    }

    private long first(QueueAccess access, Partition queue) {
        if (fromTime != null) {
            Instant time = Instant.ofEpochMilli(
                    TimeArgument.any("--from-time", fromTime, context.clock().time()));
            return access.offsetAt(queue, time);
        }
        return fromOffset == null ? 0 : Ranges.check("--from-offset", fromOffset, 0, Long.MAX_VALUE);
    }

    private void show(MessageDetails message) {
        context.out().println(common.json() ? MessageFormat.json(message) : MessageFormat.line(message, hex));
    }
}
