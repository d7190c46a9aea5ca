package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.text.DurationText;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.client.admin.SystemNames;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.message.Origin;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.remoting.RequestCode;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

final class RocketMqSource implements CopySource {
    private static final String LEVEL_TOPIC = "SCHEDULE_TOPIC_XXXX";
    private static final String TIMER_TOPIC = "rmq_sys_wheel_timer";
    private static final Pattern LEVELS = Pattern.compile("(?m)^messageDelayLevel=(.*)$");
    /** How far a broker's timer checkpoint may lag behind the timers that it has delivered. */
    private static final long CHECKPOINT_LAG_MS = 5_000;

    private static final long POLL_NS = 200_000_000;
    private static final int POLLS_MAX = 300;
    private static final int READABLE = 4;
    private static final int WRITABLE = 2;

    private final CopyEndpoint endpoint;
    private final CliConnection connection;

    RocketMqSource(CopyEndpoint endpoint, CliConnection connection) {
        this.endpoint = endpoint;
        this.connection = connection;
        JsonObject timers =
                table(RequestCode.GET_ALL_TOPIC_CONFIG, "topicConfigTable").get(TIMER_TOPIC);
        if (timers != null && timers.number("readQueueNums", 1) > 1) { // only TernMQ's timer topic has several queues
            throw new InvalidRequestException("the source is an older TernMQ; upgrade it to this release first");
        }
    }

    /** Fetches a table from every broker, and returns the merged entries. */
    private Map<String, JsonObject> table(int code, String name) {
        Map<String, JsonObject> entries = new TreeMap<>();
        for (String broker : connection.brokerNames()) {
            JsonObject table = connection.ask(broker, code, JsonObject::read).object(name);
            table.names().forEach(key -> entries.putIfAbsent(key, table.object(key)));
        }
        return entries;
    }

    private static Map<String, String> attributes(JsonObject config) {
        JsonObject attributes = config.object("attributes");
        return attributes.names().stream().collect(Collectors.toMap(name -> name, name -> attributes.text(name, "")));
    }

    @Override
    public Map<String, TopicAdmin.Change> topics() {
        Set<String> ofApplications = Set.copyOf(connection.topics());
        Map<String, TopicAdmin.Change> topics = new TreeMap<>();
        table(RequestCode.GET_ALL_TOPIC_CONFIG, "topicConfigTable").forEach((name, config) -> {
            if (ofApplications.contains(name) || GroupTopics.contains(name)) {
                long permission = config.number("perm", 0);
                topics.put(
                        name,
                        new TopicAdmin.Change(
                                null,
                                null,
                                null,
                                (permission & READABLE) != 0,
                                (permission & WRITABLE) != 0,
                                attributes(config)));
            }
        });
        return topics;
    }

    @Override
    public List<Partition> partitions(String topic) {
        return connection.readableQueues(topic);
    }

    @Override
    public boolean hasPartitionNumbers() {
        return false;
    }

    @Override
    public List<SourceGroup> groups() {
        Map<String, Set<String>> topics = new TreeMap<>();
        for (String key :
                table(RequestCode.GET_ALL_CONSUMER_OFFSET, "offsetTable").keySet()) {
            String[] topicAndGroup = key.split("@", 2);
            topics.computeIfAbsent(topicAndGroup[1], group -> new HashSet<>()).add(topicAndGroup[0]);
        }
        Map<String, JsonObject> configs = table(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, "subscriptionGroupTable");
        return Stream.concat(configs.keySet().stream(), topics.keySet().stream())
                .distinct()
                .filter(name -> !SystemNames.isGroup(name))
                .map(name -> new SourceGroup(
                        name,
                        settings(configs.getOrDefault(name, JsonObject.read("{}"))),
                        topics.getOrDefault(name, Set.of()),
                        false))
                .toList();
    }

    private static GroupAdmin.Change settings(JsonObject config) {
        long retriesMax = config.number("retryMaxTimes", -1);
        return new GroupAdmin.Change(
                Boolean.valueOf(config.text("consumeEnable", "true")),
                Boolean.valueOf(config.text("consumeBroadcastEnable", "true")),
                Boolean.valueOf(config.text("consumeMessageOrderly", "false")),
                retriesMax < 0 ? null : (int) retriesMax,
                backoff(config.object("groupRetryPolicy")),
                attributes(config));
    }

    private static GroupAdmin.@Nullable Backoff backoff(JsonObject policy) {
        if (policy.text("type", "").equals("EXPONENTIAL")) {
            JsonObject growing = policy.object("exponentialRetryPolicy");
            return new GroupAdmin.Backoff(
                    null,
                    growing.number("initial", 5_000),
                    growing.number("max", 7_200_000),
                    growing.number("multiplier", 2));
        }
        List<String> delays = policy.object("customizedRetryPolicy").texts("next");
        return delays.isEmpty()
                ? null
                : new GroupAdmin.Backoff(delays.stream().map(Long::valueOf).toList(), 0, 0, 0);
    }

    @Override
    public void forEachDelayed(Consumer<Delayed> action) {
        for (String broker : connection.brokerNames()) {
            forEachWithLevel(broker, action);
            if (!connection
                    .ask(broker, RequestCode.GET_ALL_TOPIC_CONFIG, JsonObject::read)
                    .object("topicConfigTable")
                    .object(TIMER_TOPIC)
                    .names()
                    .isEmpty()) {
                forEachTimer(broker, action);
            }
        }
    }

    private void forEachWithLevel(String broker, Consumer<Delayed> action) {
        Matcher levels = LEVELS.matcher(
                connection.ask(broker, RequestCode.GET_BROKER_CONFIG, body -> body.toString(StandardCharsets.UTF_8)));
        if (!levels.find()) {
            throw new InvalidRequestException(broker + ": no messageDelayLevel (expected: one in its settings)");
        }
        String[] delays = levels.group(1).strip().split(" +", -1);
        JsonObject delivered = connection
                .ask(broker, RequestCode.GET_ALL_DELAY_OFFSET, JsonObject::read)
                .object("offsetTable");
        for (int level = 1; level <= delays.length; level++) {
            long delayMs =
                    DurationText.parseStored(delays[level - 1]).orElseThrow().toMillis();
            long _ = endpoint.readFrom(
                    new Partition(LEVEL_TOPIC, broker, level - 1),
                    delivered.number(Integer.toString(level), 0),
                    message -> action.accept(delayed(message, message.storedAt().toEpochMilli() + delayMs)));
        }
    }

    /**
     * RocketMQ's timer topic holds all timers, delivered or not, and their cancellations. The broker does not report
     * exactly which timers it has delivered. Timers that are due within seconds are therefore not listed; this method
     * waits for their delivery.
     */
    private void forEachTimer(String broker, Consumer<Delayed> action) {
        var timers = new Partition(TIMER_TOPIC, broker, 0);
        long deliveredMs = deliveredUntilMs(broker);
        long listedFromMs = deliveredMs + CHECKPOINT_LAG_MS;
        Set<String> cancelled = new HashSet<>();
        long[] lastAwaitedMs = {0};
        long unused = endpoint.readFrom(timers, 0, message -> {
            String key = reserved(message, PropertyNames.TIMER_CANCELLED_KEY);
            if (dueMs(message) < listedFromMs) {
                lastAwaitedMs[0] = Math.max(lastAwaitedMs[0], dueMs(message));
            } else if (!key.isEmpty()) {
                cancelled.add(key + ' ' + dueMs(message));
            }
        });
        unused = endpoint.readFrom(timers, 0, message -> {
            String key = message.id() + ' ' + dueMs(message);
            boolean isCancelled =
                    !reserved(message, PropertyNames.TIMER_CANCELLED_KEY).isEmpty()
                            || cancelled.contains(key)
                            || cancelled.contains(reserved(message, PropertyNames.REAL_TOPIC) + '+' + key);
            if (dueMs(message) >= listedFromMs && !isCancelled) {
                action.accept(delayed(message, dueMs(message)));
            }
        });
        for (int polls = 0; deliveredUntilMs(broker) <= lastAwaitedMs[0]; polls++) {
            if (polls == POLLS_MAX) {
                throw new UnavailableException(broker + " is behind with the delivery of its timers");
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    /** Returns the time before which all timers are delivered: the first field of the broker's timer checkpoint. */
    private long deliveredUntilMs(String broker) {
        return connection.ask(broker, RequestCode.GET_TIMER_CHECK_POINT, body -> body.getLong(body.readerIndex()));
    }

    private static long dueMs(StoredMessage timer) {
        return Long.parseLong(reserved(timer, PropertyNames.TIMER_OUT_MS));
    }

    private static String reserved(StoredMessage message, String name) {
        return message.reserved().getOrDefault(name, "");
    }

    private Delayed delayed(StoredMessage message, long dueMs) {
        String topic = reserved(message, PropertyNames.REAL_TOPIC);
        if (isPacked(message.partition(), message)) {
            throw CopiedMessages.codecMissing(message.id(), topic);
        }
        int queueId = (int) MessageProperties.number(reserved(message, PropertyNames.REAL_QUEUE_ID), -1);
        return new Delayed(
                topic,
                dueMs,
                CopiedMessages.inTopic(message, reserved(message, PropertyNames.RETRY_TOPIC)),
                new Partition(topic, message.partition().broker(), queueId));
    }

    /** RocketMQ does not record which dead letters were sent again. */
    @Override
    public Set<Long> resolved(Partition deadLetters, long from, long to) {
        return Set.of();
    }

    @Override
    public boolean isPacked(Partition partition, StoredMessage message) {
        return Origin.of(message).isPacked();
    }

    /** RocketMQ has no request that lists pending transactions. */
    @Override
    public List<String> undecided() {
        return List.of();
    }

    @Override
    public List<ScheduleAdmin.Schedule> schedules() {
        return List.of();
    }
}
