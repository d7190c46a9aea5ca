package io.ternmq.cli.message;

import io.ternmq.Filter;
import io.ternmq.StartAt;
import io.ternmq.admin.NameEscaping;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.client.OutageReporter;
import io.ternmq.cli.client.QueueAccess;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.MessageFormat;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.mqtt.CliMqttClient;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.OutputReader;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.StopSignal;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cli.text.NearestWord;
import io.ternmq.protocol.mqtt.TopicFilter;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "sub",
        description = {
            "Consumes a topic as a member of a consumer group, until Ctrl-C. A message counts as "
                    + "consumed once it is printed and, in a pipe, once the next program has read it.",
            "With --json it prints a line for each message: topic, queue, offset, id, offsetId, tag, keys, keyList, bornMs,"
                    + " storedMs, reconsumeTimes, partition, properties, body (or bodyBase64 where it is not text).",
            "With MQTT, TOPIC is a filter, --connect may be mqtt://HOST:PORT, a lost connection ends the command, and"
                    + " --json prints topic, qos, retained, properties and body."
        },
        footer = {
            "  tern sub orders --group billing --from earliest",
            "  tern sub orders --group audit --tag 'paid || refunded' --json",
            "  tern sub orders --group billing --count 10 --wait 5",
            "  tern sub 'sensors/+/temp' --qos 1 --retain",
            "  tern --topic orders sub"
        })
final class SubCommand extends QueueCommand {

    private static final Duration FOREVER = Duration.ofDays(3_650);
    private static final Duration WAIT_MIN = Duration.ofMillis(1);
    /** How often to check whether the process that reads standard output has exited. */
    private static final long POLL_INTERVAL_MS = 500;

    @Mixin
    private final MqttOptions mqtt = new MqttOptions();

    @Parameters(paramLabel = "TOPIC", description = "topic to consume")
    private String topic = "";

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "consumer group to join; without one, all messages are printed and none is consumed")
    private @Nullable String group;

    @Option(names = "--tag", paramLabel = "TAGS", description = "only these tags, such as 'a || b'")
    private String tags = "*";

    @Option(
            names = "--from",
            paramLabel = "earliest|latest",
            description = "start position of a new group (default: ${DEFAULT-VALUE})")
    private String from = "latest";

    @Option(names = "--count", paramLabel = "N", description = "exit after N messages")
    private long countMax;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "exit after this long without a message, in seconds or with a unit")
    private String wait = "";

    SubCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        Ranges.check("--count", countMax, 0, Long.MAX_VALUE);
        waitTime();
        if (mqtt.isSelected(server)) {
            return subscribeWithMqtt();
        }
        NameArguments.checkTopic(topic);
        if (group != null) {
            NameArguments.checkGroup(group);
        }
        Filter filter = filter();
        StartAt startAt = startAt();
        try (var signal = new StopSignal();
                QueueAccess queue = server.queue(context, true);
                QueueAccess.Member member = member(queue, filter, startAt)) {
            signal.onStop(member::wakeUp);
            warnIfTopicMissing(queue);
            member.join();
            if (group == null) {
                notice("following '" + topic + "' without a group");
            }
            int status = consume(
                    member::next,
                    message -> common.json() ? MessageFormat.json(message) : MessageFormat.line(message, false),
                    message -> member.acknowledge(),
                    signal);
            signal.setExitStatus(status);
            return status;
        }
    }

    private QueueAccess.Member member(QueueAccess queue, Filter filter, StartAt startAt) {
        String stored = NameEscaping.escape(topic);
        if (group != null) {
            return queue.member(
                    new QueueAccess.Subscription(NameEscaping.escapeGroup(group), stored, filter, startAt),
                    this::notice);
        }
        List<String> wanted = wantedTags();
        return new TopicTail(
                queue,
                stored,
                startAt.equals(StartAt.LATEST),
                message -> wanted.isEmpty() || wanted.contains(message.tag()),
                new OutageReporter(this::notice, context.nanoClock()));
    }

    private int subscribeWithMqtt() {
        try (var signal = new StopSignal();
                CliMqttClient client = mqtt.connect(
                        context, server, TopicFilter.validate(topic), List.of("--group", "--tag", "--from"))) {
            client.subscribe(topic, mqtt.qos(), mqtt.retains());
            int status = consume(
                    timeout -> client.next(timeout, () -> notice("subscribed to '" + topic + "'")),
                    message -> common.json()
                            ? MessageFormat.json(message)
                            : message.topic() + "  " + MessageFormat.body(message.body(), false),
                    client::acknowledge,
                    signal);
            signal.setExitStatus(status);
            return status;
        }
    }

    /** Waits for a message; may return null before the timeout. */
    private interface Source<M> {
        @Nullable
        M next(Duration timeout);
    }

    private void warnIfTopicMissing(QueueAccess queue) {
        if (queue.find(NameEscaping.escape(topic)).isEmpty()) {
            String nearest = NearestWord.of(topic, queue.shownTopics())
                    .map(name -> " (did you mean '" + name + "'?)")
                    .orElse("");
            notice("topic '" + topic + "' does not exist" + nearest + "; waiting for it");
        }
    }

    private <M> int consume(Source<M> source, Function<M, String> format, Consumer<M> acknowledge, StopSignal signal) {
        OutputReader reader = context.console().reader();
        long count = 0;
        while (!signal.isStopped() && (countMax == 0 || count < countMax)) {
            M message = next(source, signal);
            if (reader.isGone()) {
                return ExitStatus.OK;
            }
            if (message == null) {
                break;
            }
            context.out().println(format.apply(message));
            if (context.out().checkError() && !reader.isGone()) {
                notice("cannot write to standard output");
                return ExitStatus.FAILED;
            }
            if (context.out().checkError() || !reader.hasRead(signal::isStopped)) {
                return ExitStatus.OK; // the output was not read, so leave the message unacknowledged
            }
            acknowledge.accept(message);
            count++;
        }
        if (count >= countMax) {
            return ExitStatus.OK;
        }
        String until = signal.isStopped() ? "until it was stopped" : "within " + TimeArgument.length(waitTime());
        notice(count + " messages " + until + " (expected: " + countMax + ")");
        return ExitStatus.FAILED;
    }

    /** Returns null on timeout, on a stop signal, or if the process that reads standard output has exited. */
    private <M> @Nullable M next(Source<M> source, StopSignal signal) {
        OutputReader reader = context.console().reader();
        long deadlineMs = context.clock().time() + waitTime().toMillis();
        M message = null;
        while (message == null && !signal.isStopped() && !reader.isGone()) {
            long leftMs = deadlineMs - context.clock().time();
            if (leftMs < 0) {
                return null;
            }
            message = source.next(Duration.ofMillis(Math.min(leftMs, POLL_INTERVAL_MS)));
        }
        return message;
    }

    private Duration waitTime() {
        return wait.isEmpty() || wait.equals("0") ? FOREVER : Amounts.duration("--wait", wait, WAIT_MIN, FOREVER);
    }

    /** Empty tags are ignored; no tags or a {@code *} selects all messages. */
    private Filter filter() {
        List<String> wanted = wantedTags();
        return wanted.isEmpty() ? Filter.all() : Filter.tags(wanted.toArray(String[]::new));
    }

    private List<String> wantedTags() {
        List<String> wanted = Arrays.stream(tags.split("\\|\\|", -1))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .distinct()
                .toList();
        return wanted.contains("*") ? List.of() : wanted;
    }

    private StartAt startAt() {
        return switch (from) {
            case "earliest" -> StartAt.EARLIEST;
            case "latest" -> StartAt.LATEST;
            default -> throw new UsageException("--from: '" + from + "' (expected: earliest or latest)");
        };
    }

    private void notice(String text) {
        context.err().println("tern sub: " + NameEscaping.unescape(text));
        context.err().flush();
    }
}
