package io.ternmq.cli.message;

import io.ternmq.InvalidRequestException;
import io.ternmq.JobResult;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.argument.MessageTexts;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.mqtt.CliMqttClient;
import io.ternmq.cli.rest.RestTopic;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.engine.RawSendResult;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.FieldEdits;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.send.JobRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "pub",
        description = {
            "Sends messages: one with --body, --file or --size, or one for each line of standard "
                    + "input. Bodies are sent byte for byte. On standard input, a leading UTF-8 byte order mark"
                    + " is dropped and UTF-16 is rejected.",
            "While the server is unavailable, lines of standard input are retried until it is back (--retry-for).",
            "With --json it prints a line for each message: topic, broker, queue, offset, id, "
                    + "offsetId, partition; recallHandle for a delayed message; and duplicate if deduplication has kept it from being stored. If standard input has the messages of 'tern sub "
                    + "--json' or of an export, also indented or in an array, --json sends them with their ids, keys, tags and properties.",
            "For a keyed job, --json prints one object: topic, job, result (added, replaced or skipped).",
            "With MQTT nothing is retried, --connect may be mqtt://HOST:PORT, and --json prints one object: topic, sent."
        },
        footer = {
            "  tern pub orders --body 'hello' --tag paid --key 42",
            "  tern pub orders --body 'pay now' --delay '3 days'",
            "  tern pub orders --file order.json --at '2026-12-24 18:00'",
            "  tern pub reindex --body 42 --replacing doc-42 --delay 2s --at-most 10s",
            "  tern pub orders --size 1kb --count 100000",
            "  tail -f app.log | tern pub logs",
            "  tern pub orders --json < orders.jsonl",
            "  tern pub sensors/7/temp --body 21.5 --qos 1 --retain",
            "  tern --topic orders pub hello world"
        })
final class PubCommand extends QueueCommand {

    private static final int DELAY_LEVEL_MAX = 18;
    private static final Duration DELAY_MIN = Duration.ofMillis(1);
    private static final Duration DELAY_MAX = Duration.ofDays(3_650);
    /**
     * How long lines from standard input are retried by default: long enough for a server to be restarted, moved or
     * repaired. During the retries, the process that writes to the pipe is blocked.
     */
    private static final Duration STDIN_RETRY_DURATION = Duration.ofHours(1);

    /** How long other messages wait by default for a busy server, which is expected to catch up. */
    private static final Duration BUSY_DURATION = Duration.ofMinutes(1);

    @Mixin
    private final BodyOptions bodies = new BodyOptions();

    @Mixin
    private final MqttOptions mqtt = new MqttOptions();

    @Mixin
    private final ExpiryOptions expiry = new ExpiryOptions();

    @Mixin
    private final JobOptions jobOptions = new JobOptions();

    @Parameters(paramLabel = "TOPIC", description = "topic to send to")
    private String topic = "";

    @Option(names = "--key", paramLabel = "KEY", description = "a key for looking the message up; may be repeated")
    private List<String> keys = List.of();

    @Option(names = "--binary-key", paramLabel = "HEX", description = "a key of any bytes, such as 0x00ff")
    private @Nullable String binaryKey;

    @Option(
            names = "--header",
            paramLabel = "HEADER",
            description = "NAME=TEXT, NAME=0xHEX, or NAME for a null value; may be repeated, also with the same name")
    private List<String> headers = List.of();

    @Option(names = "--tag", paramLabel = "TAG", description = "a tag that consumers can filter by")
    private String tag = "";

    @Option(names = "--id", paramLabel = "ID", description = "the id of a single message, which deduplication compares")
    private @Nullable String id;

    @Option(
            names = "--priority",
            paramLabel = "N",
            description = "0 or more; a priority topic delivers higher priorities first")
    private @Nullable Integer priority;

    @Option(names = "--property", paramLabel = "NAME=VALUE", description = "a property; may be repeated")
    private Map<String, String> properties = Map.of();

    @Option(
            names = "--delay-level",
            paramLabel = "1..18",
            description = "RocketMQ delay level: 1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h")
    private int delayLevel;

    @Option(names = "--delay", paramLabel = "DURATION", description = "deliver after this delay: 90s, 15m, '3 days'")
    private @Nullable String delay;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "deliver at this time: '2026-12-24 18:00', 2026-12-24T18:00:00Z, 'in 3 days'")
    private @Nullable String at;

    @Option(
            names = "--retry-for",
            paramLabel = "DURATION",
            description = "how long to retry while the server is busy or unavailable (default: 1h for standard input, "
                    + "else 1m while it is busy)")
    private @Nullable String retryFor;

    PubCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        if (mqtt.isSelected(server)) {
            return publishWithMqtt();
        }
        NameArguments.checkTopic(topic);
        // The stored spelling of a name is accepted too, but never shown.
        topic = NameEscaping.unescape(NameEscaping.escape(topic));
        Ranges.check("--delay-level", delayLevel, 0, DELAY_LEVEL_MAX);
        Map<String, String> allProperties = messageProperties();
        BinaryFields fields = binaryFields();
        JobRequest job = jobOptions.request();
        UnaryOperator<Map<String, String>> expiring = expiry.parse(context.clock(), job == null ? 0 : job.waitMsMax());
        if (job != null) {
            return publishJob(job, expiring.apply(FieldEdits.with(allProperties, fields)));
        }
        var options = new PipelinedSender.Options(
                server.timeout(), retryDuration(), busyDuration(), common.json(), bodies.areLines());
        var input = new PausingInput(context.console().in());
        try (TernMQ queue = server.isHttp() ? null : server.api(context, true, ApiSender.SETTINGS);
                MessageBodies source = bodies.open(input, common.json())) {
            PipelinedSender.Transport transport = queue == null
                    ? overHttp(new RestTopic(server.http(context), topic))
                    : new ApiSender(queue, topic, server.isDatabase(), server.timeout());
            var sender = new PipelinedSender(context, transport, this::findStored, options);
            input.onPause(() -> sender.flushWhile(input::isPaused));
            try {
                publish(source, allProperties, fields, expiring, sender);
            } catch (InvalidRequestException notSent) {
                sender.flush();
                throw notSent;
            }
            sender.finish();
        }
        return ExitStatus.OK;
    }

    private static PipelinedSender.Transport overHttp(RestTopic topic) {
        return message -> topic.send(message.target(), message.id(), message.properties(), message.body());
    }

    private int publishJob(JobRequest job, Map<String, String> allProperties) throws IOException {
        if (!bodies.isSingle() || (delay == null && at == null) || retryFor != null) {
            throw new UsageException("job key: '" + job.key()
                    + "' (expected: for one message, with --delay or --at, and without --retry-for)");
        }
        try (TernMQ queue = server.isHttp() ? null : server.api(context, true, ApiSender.SETTINGS);
                MessageBodies source = bodies.open(context.console().in(), false)) {
            byte[] body = Objects.requireNonNull(source.next());
            JobResult result = queue == null
                    ? new RestTopic(server.http(context), topic).sendJob(job, allProperties, body)
                    : ApiSender.sendJob(
                            queue.producer().timeout(server.timeout()).open(), topic, job, allProperties, body);
            String word = result.name().toLowerCase(Locale.ROOT);
            return printResult(Map.of("topic", topic, "job", job.key(), "result", word), word + " job " + job.key());
        }
    }

    private Map<String, RawSendResult> findStored(List<String> messageIds) {
        return server.administerPartly(context, admin -> {
            Map<String, RawSendResult> found = new HashMap<>();
            for (String messageId : messageIds) {
                AdminException.ifFound(() -> admin.messages().get(topic, messageId))
                        .ifPresent(stored -> {
                            var partition =
                                    new Partition(topic, Lookups.broker(admin, stored.broker()), stored.partition());
                            var receipt = new SendReceipt(messageId, partition, stored.offset(), Optional.empty());
                            found.put(
                                    messageId,
                                    new RawSendResult(receipt, stored.offsetId(), NumberedPartition.numberOf(stored)));
                        });
            }
            return found;
        });
    }

    private int publishWithMqtt() throws IOException {
        List<String> unsupported = List.of(
                "--key",
                "--tag",
                "--id",
                "--priority",
                "--delay-level",
                "--delay",
                "--at",
                "--retry-for",
                "--expire-after",
                "--expire-at",
                "--binary-key",
                "--replacing",
                "--unless-pending",
                "--at-most",
                "--header",
                "--null-body");
        long count = 0;
        var input = new PausingInput(context.console().in());
        try (MessageBodies source = bodies.open(input, false);
                CliMqttClient client = mqtt.connect(context, server, TopicName.validate(topic), unsupported)) {
            input.onPause(client::flush);
            for (byte[] body = source.next(); body != null; body = source.next()) {
                client.publish(topic, mqtt.qos(), mqtt.retains(), properties, body);
                count++;
            }
            client.finish();
        }
        return printResult(
                Map.of("topic", topic, "sent", count),
                "sent " + count + (count == 1 ? " message" : " messages") + " to " + topic);
    }

    private void publish(
            MessageBodies source,
            Map<String, String> allProperties,
            BinaryFields fields,
            UnaryOperator<Map<String, String>> expiring,
            PipelinedSender sender)
            throws IOException {
        if (bodies.areLines() && context.console().interactiveInput()) {
            context.err().println("tern pub: each line that you type is a message; Ctrl-D ends");
            context.err().flush();
        }
        Map<String, String> withFields = FieldEdits.with(allProperties, fields);
        while (true) {
            byte[] body = source.next();
            if (body == null) {
                return;
            }
            try {
                JsonObject line = source.isExport() ? ExportedMessage.requireFields(body) : null;
                ExportedMessage message = line != null
                        ? ExportedMessage.read(line, allProperties, fields).redrivenIfDead(line)
                        : new ExportedMessage(withFields, body);
                if (message.body().length > BodyOptions.SIZE_MAX) {
                    throw new IllegalArgumentException(
                            "too long for a message (expected: at most " + BodyOptions.SIZE_MAX + " bytes)");
                }
                sender.send(
                        expiring.apply(message.properties()),
                        message.body(),
                        line == null ? null : message.originalPartition(line, topic));
            } catch (IllegalArgumentException invalid) {
                throw bodies.areLines()
                        ? new InvalidRequestException(
                                "line " + source.lineNumber() + ": " + invalid.getMessage(), invalid)
                        : invalid;
            }
        }
    }

    private Duration retryDuration() {
        Duration byDefault = bodies.areLines() ? STDIN_RETRY_DURATION : Duration.ZERO;
        return retryFor == null ? byDefault : Amounts.duration("--retry-for", retryFor, Duration.ZERO, DELAY_MAX);
    }

    private Duration busyDuration() {
        return retryFor == null && !bodies.areLines() ? BUSY_DURATION : retryDuration();
    }

    private BinaryFields binaryFields() {
        if (binaryKey != null && !keys.isEmpty()) {
            throw new UsageException("--key and --binary-key together (expected: one of them)");
        }
        return new BinaryFields(
                binaryKey == null ? null : MessageTexts.hex("--binary-key", binaryKey),
                bodies.isNull(),
                headers.stream().map(MessageTexts::header).toList());
    }

    private Map<String, String> messageProperties() {
        Map<String, String> allProperties = new LinkedHashMap<>(properties);
        MessageTexts.checkProperties(properties);
        keys.forEach(key -> MessageTexts.checkKey("--key", key));
        MessageTexts.checkTag("--tag", tag);
        if (!keys.isEmpty()) {
            allProperties.put(PropertyNames.KEYS, MessageKeys.join(keys));
        }
        if (!tag.isEmpty()) {
            allProperties.put(PropertyNames.TAGS, tag);
        }
        if (id != null) {
            MessageTexts.checkId("--id", id);
            if (!bodies.isSingle()) {
                throw new UsageException(
                        "--id: '" + id + "' (expected: for one message, with --body, --file or --size)");
            }
            allProperties.put(PropertyNames.UNIQUE_KEY, id);
        }
        if (priority != null) {
            Ranges.check("--priority", priority, 0, Integer.MAX_VALUE);
            allProperties.put(PropertyNames.PRIORITY, priority.toString());
        }
        if (delayLevel > 0) {
            allProperties.put(PropertyNames.DELAY_LEVEL, Integer.toString(delayLevel));
        }
        deliverAtMs().ifPresent(ms -> allProperties.put(PropertyNames.TIMER_DELIVER_MS, Long.toString(ms)));
        return allProperties;
    }

    private OptionalLong deliverAtMs() {
        if ((delayLevel > 0 ? 1 : 0) + (delay == null ? 0 : 1) + (at == null ? 0 : 1) > 1) {
            throw new UsageException("--delay, --at and --delay-level together (expected: one of them)");
        }
        long nowMs = context.clock().time();
        if (delay != null) {
            return OptionalLong.of(nowMs
                    + Amounts.duration("--delay", delay, DELAY_MIN, DELAY_MAX).toMillis());
        }
        return at == null ? OptionalLong.empty() : OptionalLong.of(TimeArgument.future("--at", at, nowMs));
    }
}
