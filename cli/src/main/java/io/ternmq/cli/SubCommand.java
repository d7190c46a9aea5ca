package io.ternmq.cli;

import io.ternmq.Filter;
import io.ternmq.StartAt;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.client.CliConsumer;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.client.QueueAccess;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.OutputReader;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.StopSignal;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cli.text.NearestWord;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern sub}. */
@Command(
        name = "sub",
        description = {
            "Consumes a topic as a member of a consumer group, until Ctrl-C. A message counts as "
                    + "consumed once it is printed and, in a pipe, once the next program has read it.",
            "With --json it prints a line for each message: topic, queue, offset, id, offsetId, tag, keys, keyList, bornMs,"
                    + " storedMs, reconsumeTimes, properties, body (or bodyBase64 where it is not text)."
        },
        footer = {
            "",
            "Examples:",
            "  tern sub orders --group billing --from earliest",
            "  tern sub orders --group audit --tag 'paid || refunded' --json",
            "  tern sub orders --group billing --count 10 --wait 5"
        })
final class SubCommand implements Callable<Integer> {

    private static final Duration FOREVER = Duration.ofDays(3_650);
    private static final Duration WAIT_MIN = Duration.ofMillis(1);
    /** How often to check whether the reader of standard output has exited. */
    private static final long POLL_INTERVAL_MS = 500;

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Parameters(paramLabel = "TOPIC", description = "topic to consume")
    private String topic = "";

    @Option(names = "--group", paramLabel = "GROUP", required = true, description = "consumer group to join")
    private String group = "";

    @Option(names = "--tag", paramLabel = "TAGS", defaultValue = "*", description = "only these tags, such as 'a || b'")
    private String tags = "*";

    @Option(
            names = "--from",
            paramLabel = "earliest|latest",
            defaultValue = "latest",
            description = "start position of a new group (default: ${DEFAULT-VALUE})")
    private String from = "";

    @Option(names = "--count", paramLabel = "N", defaultValue = "0", description = "exit after N messages")
    private long countMax;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "exit after this long without a message, in seconds or with a unit")
    private String wait = "";

    SubCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        NameArguments.checkGroup(group);
        Ranges.check("--count", countMax, 0, Long.MAX_VALUE);
        waitTime();
        var subscription = new CliConsumer.Subscription(
                NameEscaping.escape(group), NameEscaping.escape(topic), filter(), startAt());
        try (var signal = new StopSignal();
                QueueAccess queue = server.queue(context, true);
                QueueAccess.Member member = queue.member(subscription, this::notice)) {
            signal.onStop(member::wakeUp);
            warnIfTopicMissing(queue);
            member.join();
            int status = consume(member, signal);
            signal.setExitStatus(status);
            return status;
        }
    }

    private void warnIfTopicMissing(QueueAccess queue) {
        if (queue.find(NameEscaping.escape(topic)).isEmpty()) {
            String nearest = NearestWord.of(topic, queue.shownTopics())
                    .map(name -> " (did you mean '" + name + "'?)")
                    .orElse("");
            notice("topic '" + topic + "' does not exist" + nearest + "; waiting for it");
        }
    }

    private int consume(QueueAccess.Member member, StopSignal signal) {
        OutputReader reader = context.console().reader();
        long count = 0;
        while (!signal.isStopped() && (countMax == 0 || count < countMax)) {
            MessageDetails message = next(member, signal);
            if (reader.isGone()) {
                return ExitStatus.OK;
            }
            if (message == null) {
                break;
            }
            context.console()
                    .out()
                    .println(common.json() ? MessageFormat.json(message) : MessageFormat.line(message, false));
            if (context.console().out().checkError() && !reader.isGone()) {
                notice("cannot write to standard output");
                return ExitStatus.FAILED;
            }
            if (context.console().out().checkError() || !reader.hasRead(signal::isStopped)) {
                return ExitStatus.OK; // the reader has exited, so the message is not acknowledged
            }
            member.acknowledge();
            count++;
        }
        if (count >= countMax) {
            return ExitStatus.OK;
        }
        String until = signal.isStopped() ? "until it was stopped" : "within " + TimeArgument.length(waitTime());
        notice(count + " messages " + until + " (expected: " + countMax + ")");
        return ExitStatus.FAILED;
    }

    /** Returns null on timeout, on a stop signal, or if the reader has exited. */
    private @Nullable MessageDetails next(QueueAccess.Member member, StopSignal signal) {
        OutputReader reader = context.console().reader();
        long deadlineMs = context.clock().time() + waitTime().toMillis();
        MessageDetails message = null;
        while (message == null && !signal.isStopped() && !reader.isGone()) {
            long leftMs = deadlineMs - context.clock().time();
            if (leftMs < 0) {
                return null;
            }
            message = member.next(Duration.ofMillis(Math.min(leftMs, POLL_INTERVAL_MS)));
        }
        return message;
    }

    private Duration waitTime() {
        return wait.isEmpty() || wait.equals("0") ? FOREVER : Amounts.duration("--wait", wait, WAIT_MIN, FOREVER);
    }

    /** Empty tags are ignored; no tags or a {@code *} selects all messages. */
    private Filter filter() {
        String[] wanted = Arrays.stream(tags.split("\\|\\|", -1))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .distinct()
                .toArray(String[]::new);
        return wanted.length == 0 || List.of(wanted).contains("*") ? Filter.all() : Filter.tags(wanted);
    }

    private StartAt startAt() {
        return switch (from) {
            case "earliest" -> StartAt.EARLIEST;
            case "latest" -> StartAt.LATEST;
            default -> throw new UsageException("--from: '" + from + "' (expected: earliest or latest)");
        };
    }

    private void notice(String text) {
        context.console().err().println("tern sub: " + NameEscaping.unescape(text));
        context.console().err().flush();
    }
}
