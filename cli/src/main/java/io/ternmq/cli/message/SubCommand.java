package io.ternmq.cli.message;

import io.ternmq.AllocationStrategies;
import io.ternmq.Filter;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DecodingFormat;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.MessageFormat;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.mqtt.CliMqttClient;
import io.ternmq.cli.rest.RestConnection;
import io.ternmq.cli.rest.RestTopic;
import io.ternmq.cli.terminal.OutageReporter;
import io.ternmq.cli.terminal.OutputLines;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.StopSignal;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cli.text.NearestWord;
import io.ternmq.engine.Engine;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.consume.HandlerStoppedException;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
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
            "  tern sub orders --group billing",
            "  tern sub orders --group audit --tag 'paid || refunded' --json",
            "  tern sub orders --group billing --count 10 --wait 5s",
            "  tern sub 'sensors/+/temp' --qos 1 --retain",
            "  tern --topic orders sub"
        })
final class SubCommand extends QueueCommand {

    private static final Duration FOREVER = Duration.ofDays(3_650);
    private static final Duration WAIT_MIN = Duration.ofMillis(1);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final int BATCH_MIN = 32;
    private static final int BATCH_MAX = 1_000;
    private static final int READ_COUNT_MAX = 1_024;

    /** A consumer holds a batch of each partition. Together they must fit into the command's small heap. */
    private static final int BATCHED_COUNT_MAX = 4_096;

    /** A leased message is redelivered if the next program in the pipe has not read it within this time. */
    private static final Duration LEASE = Duration.ofMinutes(5);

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
            description = "start position of a new group (default: earliest), or without a group (default: latest)")
    private @Nullable String from;

    @Option(names = "--count", paramLabel = "N", description = "exit after N messages")
    private long countMax;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "exit after this long without a message, in seconds or with a unit")
    private String wait = "";

    private final DecodingFormat decoding;

    SubCommand(CommandContext context) {
        super(context);
        this.decoding = new DecodingFormat(context, server, false);
    }

    @Override
    public Integer call() throws InterruptedException {
        Ranges.check("--count", countMax, 0, Long.MAX_VALUE);
        Duration waitTime = waitTime();
        try (var signal = new StopSignal(context.console());
                decoding) {
            var printer = new MessagePrinter(context, signal, countMax, waitTime);
            if (mqtt.isSelected(server)) {
                subscribeWithMqtt(printer);
            } else {
                subscribe(printer);
            }
            return printer.status();
        }
    }

    private void subscribe(MessagePrinter printer) throws InterruptedException {
        NameArguments.checkTopic(topic);
        if (group != null) {
            NameArguments.checkGroup(group);
        }
        Filter filter = filter();
        StartAt startAt = startAt();
        if (group == null) {
            follow(filter, startAt, printer);
        } else if (server.isHttp()) {
            leaseOverHttp(group, filter, startAt, printer);
        } else {
            try (TernMQ queue = server.api(context, true, Map.of("io.threads", "1"))) {
                warnIfTopicMissing(queue, printer);
                if (server.isDatabase()) {
                    lease(queue, group, filter, startAt, printer);
                } else {
                    consume(queue, group, filter, startAt, printer);
                }
            }
        }
    }

    /**
     * Reads as a consumer does where it can, because long polls and prefetching are much faster than browsing. Browsing
     * also serves a user who may only view the topic, and copes with a shard that is down.
     */
    private void follow(Filter filter, StartAt startAt, MessagePrinter printer) {
        if (server.isHttp() || server.isDatabase()) {
            browse(startAt, printer);
            return;
        }
        try (TernMQ queue = server.api(context, Map.of("io.threads", "1"))) {
            if (!new PulledTopic(queue, topic).isReadable()) {
                try {
                    browse(startAt, printer);
                    return;
                } catch (UnsupportedException noAdminInterface) {
                    warnIfTopicMissing(queue, printer);
                }
            }
            read(queue, filter, startAt, printer);
        }
    }

    private void read(TernMQ queue, Filter filter, StartAt startAt, MessagePrinter printer) {
        var views = new ReceivedViews(queue.admin());
        try (Reader reader = queue.reader(topic).filter(filter).startAt(startAt).open()) {
            printer.notice("following '" + topic + "' without a group");
            printer.printUnconsumed(patiently(timeout -> reader.read(READ_COUNT_MAX, timeout), printer), format(views));
        }
    }

    private void browse(StartAt startAt, MessagePrinter printer) {
        List<String> wanted = wantedTags();
        Predicate<MessageView> isWanted =
                message -> wanted.isEmpty() || (message.tag() != null && wanted.contains(message.tag()));
        int _ = server.administerPartly(context, admin -> {
            var browser = new TopicBrowser(admin, topic, !server.isDatabase());
            warnIfTopicMissing(admin, printer);
            if (startAt == StartAt.LATEST) {
                browser.skipExisting();
            }
            printer.notice("following '" + topic + "' without a group");
            Set<String> reported = new HashSet<>();
            printer.printAll(
                    patiently(
                            timeout -> {
                                MessageView next = browser.follow(isWanted, timeout);
                                admin.missingShards().stream()
                                        .filter(reported::add)
                                        .forEach(shard -> printer.notice(shard
                                                + " has no reachable leader; its messages follow once it has one"));
                                return next;
                            },
                            printer),
                    this::format,
                    (message, isConsumed) -> {});
            return 0;
        });
    }

    /** Consumes assigned partitions, as RocketMQ's own clients do, so that the command can join their groups. */
    private void consume(TernMQ queue, String name, Filter filter, StartAt startAt, MessagePrinter printer)
            throws InterruptedException {
        var views = new ReceivedViews(queue.admin());
        // A dead letter reports its original partition, so the consumer cannot commit part of a batch of them.
        int batchMax = NameEscaping.isReserved(NameEscaping.escape(topic)) ? 1 : batchMax(queue, printer);

        synchronized (printer) { // nothing is consumed before the first offsets are committed
            Subscription _ = queue.consumer(name)
                    .onBatch(topic, filter, batchMax, batch -> {
                        int count = printer.printConsumed(batch, format(views));
                        if (count < batch.size()) {
                            throw new HandlerStoppedException(count);
                        }
                    })
                    .allocate(AllocationStrategies.average())
                    .concurrency(1)
                    .startAt(startAt)
                    .start();
            if (startAt == StartAt.EARLIEST) {
                commitFirstOffsets(EngineMQ.engineOf(queue), NameEscaping.escapeGroup(name));
            }
        }
        printer.awaitEnd();
    }

    /** A batch for a pipe is small, because a rebalance waits until the next program has read it. */
    private int batchMax(TernMQ queue, MessagePrinter printer) {
        int partitionCount = await(EngineMQ.engineOf(queue).readable(NameEscaping.escape(topic)))
                .size();
        return printer.isPiped() || partitionCount == 0
                ? BATCH_MIN
                : Math.max(BATCH_MIN, Math.min(BATCH_MAX, BATCHED_COUNT_MAX / partitionCount));
    }

    /** Gives a new group its lag even if the command consumes nothing. The consumer does that only for LATEST. */
    private void commitFirstOffsets(Engine engine, String storedGroup) {
        Map<Partition, Long> first = new HashMap<>();
        for (Partition partition : await(engine.readable(NameEscaping.escape(topic)))) {
            if (await(engine.committed(storedGroup, partition)).isEmpty()) {
                first.put(partition, await(engine.range(partition)).begin());
            }
        }
        await(engine.commit(storedGroup, first));
    }

    private static <T> T await(CompletableFuture<T> response) {
        return Awaiting.get(response, FOREVER); // each request times out
    }

    private void lease(TernMQ queue, String name, Filter filter, StartAt startAt, MessagePrinter printer) {
        var views = new ReceivedViews(queue.admin());
        try (Receiver receiver =
                queue.receiver(name, topic).filter(filter).startAt(startAt).open()) {
            printer.printAll(
                    patiently(
                            timeout -> receiver.receive(1, LEASE, timeout).stream()
                                    .findFirst()
                                    .orElse(null),
                            printer),
                    lease -> format(views.of(lease.message())),
                    (lease, isConsumed) -> settle(
                            lease.message().id(), isConsumed ? lease::ack : () -> lease.nack(Duration.ZERO), printer));
        }
    }

    private void leaseOverHttp(String name, Filter filter, StartAt startAt, MessagePrinter printer) {
        RestConnection connection = server.http(context);
        warnIfTopicMissing(EscapingAdmin.of(connection.admin()), printer);
        var rest = new RestTopic(connection, topic);
        if (startAt == StartAt.LATEST) {
            rest.skipExisting(name);
        }
        printer.printAll(
                patiently(timeout -> rest.take(name, filter, LEASE, timeout), printer),
                leased -> format(leased.message()),
                (leased, isConsumed) -> settle(leased.message().id(), () -> rest.settle(leased, isConsumed), printer));
    }

    private static void settle(String id, Runnable settling, MessagePrinter printer) {
        try {
            settling.run();
        } catch (TernMQException failure) {
            printer.notice("message " + id + " may be redelivered after " + LEASE.toMinutes() + " minutes: "
                    + failure.getMessage());
        }
    }

    /** Returns a source that reports an outage once, and keeps trying. */
    private <M> Function<Duration, @Nullable M> patiently(
            Function<Duration, @Nullable M> source, MessagePrinter printer) {
        var outage = new OutageReporter(printer::notice, context.nanoClock());
        return timeout -> {
            try {
                M message = source.apply(timeout);
                outage.onSuccess();
                return message;
            } catch (UnavailableException | OutcomeUnknownException | AdminException failure) {
                if (failure instanceof AdminException rejection && !rejection.isTransient()) {
                    throw rejection;
                }
                outage.onFailure(String.valueOf(failure.getMessage()));
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
                return null;
            }
        };
    }

    private BiConsumer<ReceivedMessage, OutputLines> format(ReceivedViews views) {
        return common.json()
                ? (message, line) -> line.add(decoding.json(views.of(message)))
                : (message, line) -> decoding.addLine(line, views.line(message), false);
    }

    private String format(MessageView message) {
        return common.json() ? decoding.json(message) : decoding.line(message, false);
    }

    private void subscribeWithMqtt(MessagePrinter printer) {
        try (CliMqttClient client =
                mqtt.connect(context, server, TopicFilter.validate(topic), List.of("--group", "--tag", "--from"))) {
            client.subscribe(topic, mqtt.qos(), mqtt.retains());
            printer.printAll(
                    timeout -> client.next(timeout, () -> printer.notice("subscribed to '" + topic + "'")),
                    message -> common.json()
                            ? MessageFormat.json(message)
                            : message.topic() + "  " + MessageFormat.body(message.body(), false),
                    (message, isConsumed) -> {
                        if (isConsumed) {
                            client.acknowledge(message);
                        }
                    });
        }
    }

    private void warnIfTopicMissing(TernMQ queue, MessagePrinter printer) {
        if (await(EngineMQ.engineOf(queue).readable(NameEscaping.escape(topic))).isEmpty()) {
            warnOfMissingTopic(queue.admin().topics(), printer);
        }
    }

    private void warnIfTopicMissing(ServerAdmin admin, MessagePrinter printer) {
        if (new TopicBrowser(admin, topic, !server.isDatabase()).partitions().isEmpty()) {
            warnOfMissingTopic(
                    Lookups.topics(admin, false).stream().map(TopicView::name).toList(), printer);
        }
    }

    private void warnOfMissingTopic(List<String> known, MessagePrinter printer) {
        String nearest = NearestWord.of(topic, known)
                .map(name -> " (did you mean '" + name + "'?)")
                .orElse("");
        printer.notice("topic '" + topic + "' does not exist" + nearest + "; waiting for it");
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
        if (from == null) {
            return group == null ? StartAt.LATEST : StartAt.EARLIEST;
        }
        return switch (from) {
            case "earliest" -> StartAt.EARLIEST;
            case "latest" -> StartAt.LATEST;
            default -> throw new UsageException("--from: '" + from + "' (expected: earliest or latest)");
        };
    }
}
