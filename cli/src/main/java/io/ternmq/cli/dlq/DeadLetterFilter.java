package io.ternmq.cli.dlq;

import io.ternmq.admin.DeadLetterAdmin.Selection;
import io.ternmq.admin.MessageQuery;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.UsageException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select dead letters by their content. */
final class DeadLetterFilter {
    @Option(
            names = "--error",
            paramLabel = "TEXT",
            description = "the last error contains this text; * stands for any text, and '' for no error")
    private @Nullable String error;

    @Option(
            names = "--exact-error",
            paramLabel = "TEXT",
            description = "the last error is this one, as a count shows it")
    private @Nullable String exactError;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "from this original topic; may be repeated")
    private List<String> topics = List.of();

    @Option(names = "--from-time", paramLabel = "TIME", description = "dead-lettered at or after this time: '1h ago'")
    private @Nullable String fromTime;

    @Option(names = "--to-time", paramLabel = "TIME", description = "dead-lettered before this time")
    private @Nullable String toTime;

    @Option(names = "--key", paramLabel = "KEY", description = "with this key")
    private @Nullable String key;

    @Option(names = "--ordering-key", paramLabel = "KEY", description = "with this ordering key")
    private @Nullable String orderingKey;

    @Option(names = "--tag", paramLabel = "TAG", description = "with this tag")
    private @Nullable String tag;

    @Option(names = "--text", paramLabel = "TEXT", description = "the body contains this text")
    private @Nullable String text;

    @Option(names = "--sql", paramLabel = "CONDITION", description = "the properties meet this SQL92 condition")
    private @Nullable String sql;

    boolean isGiven() {
        return !topics.isEmpty()
                || Stream.of(error, exactError, fromTime, toTime, key, orderingKey, tag, text, sql)
                        .anyMatch(Objects::nonNull);
    }

    Selection selection(CommandContext context) {
        return selection(context, 0, false);
    }

    Selection selection(CommandContext context, long fromOffset, boolean onlyLeft) {
        topics.forEach(NameArguments::checkTopic);
        long nowMs = context.clock().time();
        Instant from = time("--from-time", fromTime, nowMs);
        Instant to = time("--to-time", toTime, nowMs);
        if (from != null && to != null && to.isBefore(from)) {
            throw new UsageException("--to-time: '" + toTime + "' (expected: not before --from-time)");
        }
        if (error != null && exactError != null) {
            throw new UsageException("--error: '" + error + "' (expected: none, as --exact-error is given)");
        }
        return new Selection(
                exactError == null ? error : Selection.exactly(exactError),
                topics.isEmpty() ? null : topics,
                from,
                to,
                new MessageQuery.Filter(tag, sql, text, key).withOrderingKey(orderingKey),
                fromOffset,
                onlyLeft);
    }

    private static @Nullable Instant time(String option, @Nullable String text, long nowMs) {
        return text == null ? null : Instant.ofEpochMilli(TimeArgument.any(option, text, nowMs));
    }
}
