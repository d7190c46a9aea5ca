package io.ternmq.cli.message;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.admin.common.PageSize;
import io.ternmq.cli.argument.MessageTexts;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.MessageFormat;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.protocol.message.KeyLookup;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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

    private static final int SEARCH_BODY_BYTES_MAX = 4 << 10;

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
        return server.administer(context, admin -> {
            var browser = new TopicBrowser(admin, topic);
            List<PartitionView> all = browser.partitions();
            if (all.isEmpty()) {
                TopicView unused = Lookups.topic(admin, topic);
            }
            if (id != null) {
                show(byId(admin, id)
                        .orElseThrow(() ->
                                new InvalidRequestException("no message with id '" + id + "' in topic " + topic)));
            } else {
                Optional.ofNullable(wanted)
                        .flatMap(text -> fromIndex(admin, text))
                        .orElseGet(() -> browse(browser, chosen(all), wanted))
                        .forEach(this::show);
            }
            return ExitStatus.OK;
        });
    }

    private Optional<MessageView> byId(ServerAdmin admin, String wanted) {
        return server.isDatabase()
                ? scan(admin)
                        .filter(message -> message.id().equals(wanted)
                                || message.offsetId().equals(wanted))
                        .findFirst()
                : AdminException.ifFound(() -> admin.messages().get(topic, wanted));
    }

    /**
     * Returns empty if the topic must be scanned instead: the key index knows no positions, and returns only one page.
     * That page is limited in size, so large bodies are fetched one by one.
     */
    private Optional<Stream<MessageView>> fromIndex(ServerAdmin admin, String wanted) {
        if (server.isDatabase() || partition != null || queueId != null || fromOffset != null || fromTime != null) {
            return Optional.empty();
        }
        List<MessageView> page =
                admin.messages().byKey(topic, wanted, Math.min(countMax, Page.LIMIT_MAX), SEARCH_BODY_BYTES_MAX);
        if (page.size() < countMax && PageSize.mayBeFull(page)) {
            return Optional.empty();
        }
        return Optional.of(page.stream()
                .map(found -> found.body().length < found.bodyBytes()
                        ? admin.messages().get(topic, found.offsetId())
                        : found));
    }

    /** A database has no key index, and its searches examine only the newest messages. */
    private Stream<MessageView> scan(ServerAdmin admin) {
        var browser = new TopicBrowser(admin, topic);
        return browser.partitions().stream().flatMap(each -> browser.read(each, 0, null, null, Page.LIMIT_MAX));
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

    private Stream<MessageView> browse(TopicBrowser browser, List<PartitionView> partitions, @Nullable String wanted) {
        Instant from = fromTime == null
                ? null
                : Instant.ofEpochMilli(TimeArgument.any(
                        "--from-time", fromTime, context.clock().time()));
        long offset = fromOffset == null ? 0 : Ranges.check("--from-offset", fromOffset, 0, Long.MAX_VALUE);
        return partitions.stream()
                .filter(each -> offset < each.endOffset())
                .flatMap(each -> browser.read(each, offset, from, wanted, countMax))
                .limit(countMax);
    }

    private void show(MessageView message) {
        context.out().println(common.json() ? MessageFormat.json(message) : MessageFormat.line(message, hex));
    }
}
