package io.ternmq.protocol.attribute;

import io.ternmq.admin.text.DurationText;
import io.ternmq.admin.text.SizeText;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every setting that a topic can have as an attribute, whose name is that of the constant, such as {@code retention.time}.
 * The engines, Kafka's adapter and the command line take the names, the valid values and the defaults from here.
 * Callers skip this class for a topic without attributes, because loading it delays the opening of an empty queue.
 */
public enum TopicSetting {
    CLEANUP_POLICY(
            Scope.SERVER,
            new Range("DELETE or COMPACTION, or both as compact,delete", value -> CleanupPolicy.parse(value) != null),
            UnaryOperator.identity()),
    MESSAGE_TYPE(
            Scope.ALL_ENGINES,
            new Range("NORMAL, FIFO, DELAY, TRANSACTION or PRIORITY", MessageType::isValid),
            UnaryOperator.identity()),
    DEDUPLICATION_WINDOW(
            Scope.ALL_ENGINES, new Range(Deduplication::expected, Deduplication::isValid), DurationText::portable),
    RETENTION_TIME(
            Scope.ALL_ENGINES, new Range(TopicRetention::expectedTime, TopicRetention::isTime), DurationText::portable),
    RETENTION_SIZE(
            Scope.ALL_ENGINES, new Range(TopicRetention::expectedSize, TopicRetention::isSize), SizeText::portable),

    /** With false, the topic's deleted messages stay on the disk until their segments are freed for their space. */
    ERASURE_REQUIRED(Scope.SERVER, flag(), UnaryOperator.identity(), "true"),

    // RocketMQ's tools write these. They have no effect.
    QUEUE_TYPE(
            Scope.ROCKETMQ,
            new Range("SimpleCQ or BatchCQ", List.of("SimpleCQ", "BatchCQ")::contains),
            UnaryOperator.identity()),
    RESERVE_TIME(Scope.ROCKETMQ, new Range("-1; set retention.time instead", "-1"::equals), UnaryOperator.identity()),

    // Kafka's settings that are honoured. They are stored as they were given.
    RETENTION_MS(limit(1_000), "-1"),
    RETENTION_BYTES(limit(1_024), "-1"),
    MIN_CLEANABLE_DIRTY_RATIO(new Range("0 to 1", TopicSetting::isRatio), "0.5"),
    MIN_COMPACTION_LAG_MS(atLeast(0), "0"),
    MAX_COMPACTION_LAG_MS(atLeast(1), Long.toString(Long.MAX_VALUE)),
    DELETE_RETENTION_MS(atLeast(0), "86400000"),
    /** Messages younger than this and than the default are not compacted, like those of Kafka's active segment. */
    SEGMENT_MS(atLeast(1), "60000"),
    MAX_MESSAGE_BYTES(between(0, Integer.MAX_VALUE), Integer.toString(MessageRecordLayout.BODY_BYTES_MAX)),
    MESSAGE_TIMESTAMP_TYPE(oneOf("CreateTime", "LogAppendTime"), "CreateTime"),
    MESSAGE_TIMESTAMP_BEFORE_MAX_MS(atLeast(0), Long.toString(Long.MAX_VALUE)),
    MESSAGE_TIMESTAMP_AFTER_MAX_MS(atLeast(0), Long.toString(Long.MAX_VALUE)),
    MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS(atLeast(0), Long.toString(Long.MAX_VALUE)),

    // These tune Kafka's files and replicas, and have no effect.
    COMPRESSION_TYPE(oneOf("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"), "producer"),
    COMPRESSION_GZIP_LEVEL(between(-1, 9), "-1"),
    COMPRESSION_LZ4_LEVEL(between(1, 17), "9"),
    COMPRESSION_ZSTD_LEVEL(between(-131_072, 22), "3"),
    FILE_DELETE_DELAY_MS(atLeast(0), "60000"),
    FLUSH_MESSAGES(atLeast(1), Long.toString(Long.MAX_VALUE)),
    FLUSH_MS(atLeast(0), Long.toString(Long.MAX_VALUE)),
    FOLLOWER_REPLICATION_THROTTLED_REPLICAS(text(), ""),
    LEADER_REPLICATION_THROTTLED_REPLICAS(text(), ""),
    INDEX_INTERVAL_BYTES(atLeast(0), "4096"),
    LOCAL_RETENTION_BYTES(atLeast(-2), "-2"),
    LOCAL_RETENTION_MS(atLeast(-2), "-2"),
    MESSAGE_DOWNCONVERSION_ENABLE(flag(), "true"),
    MESSAGE_FORMAT_VERSION(text(), "3.0-IV1"),
    MIN_INSYNC_REPLICAS(atLeast(1), "1"),
    PREALLOCATE(flag(), "false"),
    REMOTE_LOG_COPY_DISABLE(flag(), "false"),
    REMOTE_LOG_DELETE_ON_DISABLE(flag(), "false"),
    REMOTE_STORAGE_ENABLE(flag(), "false"),
    SEGMENT_BYTES(atLeast(1), "1073741824"),
    SEGMENT_INDEX_BYTES(atLeast(1), "10485760"),
    SEGMENT_JITTER_MS(atLeast(0), "0"),
    UNCLEAN_LEADER_ELECTION_ENABLE(flag(), "false");

    private static final int VALUE_CHARS_MAX = 4_096;
    private static final Map<String, TopicSetting> BY_KEY =
            Stream.of(values()).collect(Collectors.toMap(TopicSetting::key, setting -> setting));

    private final String key = name().toLowerCase(Locale.ROOT).replace('_', '.');

    @SuppressWarnings("ImmutableEnumChecker") // the predicates have no state
    private final Range range;

    @SuppressWarnings("ImmutableEnumChecker") // has no state
    private final UnaryOperator<String> storedForm;

    private final Scope scope;
    private final String defaultValue;

    /** Where a setting comes from, and so who accepts it. Servers and embedded queues accept all. */
    public enum Scope {
        /** Also accepted by a queue in a database. */
        ALL_ENGINES,
        SERVER,
        ROCKETMQ,
        KAFKA
    }

    /**
     * @param expected describes the valid values, for the error about a given one
     * @param contains may throw {@link NumberFormatException}
     */
    private record Range(UnaryOperator<String> expected, Predicate<String> contains) {
        Range(String text, Predicate<String> contains) {
            this(value -> text, contains);
        }
    }

    TopicSetting(Scope scope, Range range, UnaryOperator<String> storedForm) {
        this(scope, range, storedForm, "");
    }

    TopicSetting(Range range, String kafkasDefault) {
        this(Scope.KAFKA, range, UnaryOperator.identity(), kafkasDefault);
    }

    TopicSetting(Scope scope, Range range, UnaryOperator<String> storedForm, String defaultValue) {
        this.scope = scope;
        this.range = range;
        this.storedForm = storedForm;
        this.defaultValue = defaultValue;
    }

    public static List<TopicSetting> in(Scope... scopes) {
        return Stream.of(values())
                .filter(setting -> List.of(scopes).contains(setting.scope))
                .toList();
    }

    /** Returns an error message, or null if the attribute is a valid setting of one of the scopes. */
    public static @Nullable String problem(String name, String value, Scope... scopes) {
        List<TopicSetting> accepted = in(scopes);
        TopicSetting setting = find(name);
        if (setting != null && accepted.contains(setting)) {
            return setting.problem(value);
        }
        String own = in(Scope.SERVER, Scope.ALL_ENGINES).stream()
                .filter(accepted::contains)
                .map(TopicSetting::key)
                .collect(Collectors.joining(", "));
        return "attribute: " + name + " (expected: " + own
                + (List.of(scopes).contains(Scope.KAFKA) ? ", or one of Kafka's topic settings)" : ")");
    }

    /** Rewrites an attribute for storing, so that nodes and clients of older versions read the same value. */
    public static String stored(String name, String value) {
        TopicSetting setting = find(name);
        return setting == null ? value : setting.storedForm.apply(value);
    }

    public static boolean isKafkas(String name) {
        TopicSetting setting = find(name);
        return setting != null && setting.scope == Scope.KAFKA;
    }

    public static @Nullable TopicSetting find(String key) {
        return BY_KEY.get(key);
    }

    /** Returns the name of the setting and of its attribute. */
    public String key() {
        return key;
    }

    /** Returns whether Kafka 4 has dropped the setting. */
    public boolean isObsolete() {
        return this == MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS
                || this == MESSAGE_DOWNCONVERSION_ENABLE
                || this == MESSAGE_FORMAT_VERSION;
    }

    /** Returns an error message, or null if the value is valid. */
    public @Nullable String problem(String value) {
        return isValid(value) ? null : key + ": " + value + " (expected: " + range.expected.apply(value) + ")";
    }

    /** Returns whether the attributes have a valid value. */
    public boolean isSet(Map<String, String> attributes) {
        String value = attributes.get(key);
        return value != null && isValid(value);
    }

    /** Returns the value, or else the default. */
    public String value(Map<String, String> attributes) {
        return isSet(attributes) ? attributes.getOrDefault(key, defaultValue) : defaultValue;
    }

    /** Returns the {@link #value} of a setting that is an integer. */
    public long number(Map<String, String> attributes) {
        return Long.parseLong(value(attributes));
    }

    private boolean isValid(String value) {
        try {
            return value.length() <= VALUE_CHARS_MAX && range.contains.test(value);
        } catch (NumberFormatException notANumber) {
            return false;
        }
    }

    private static Range atLeast(long min) {
        return new Range(min + " or more", value -> Long.parseLong(value) >= min);
    }

    private static Range between(long min, long max) {
        return new Range(min + " to " + max, value -> Long.parseLong(value) >= min && Long.parseLong(value) <= max);
    }

    private static Range limit(long min) {
        return new Range(
                "-1, or " + min + " or more", value -> Long.parseLong(value) == -1 || Long.parseLong(value) >= min);
    }

    private static Range oneOf(String... words) {
        return new Range("one of " + String.join(", ", words), List.of(words)::contains);
    }

    private static Range flag() {
        return new Range("true or false", value -> value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false"));
    }

    private static Range text() {
        return new Range("at most " + VALUE_CHARS_MAX + " characters", value -> true);
    }

    private static boolean isRatio(String value) {
        double ratio = Double.parseDouble(value);
        return ratio >= 0 && ratio <= 1;
    }

    /** Returns why a cluster cannot keep this value of {@link #MIN_INSYNC_REPLICAS}; null if it can. */
    public static @Nullable String quorumProblem(String value, int replicas) {
        int quorum = replicas / 2 + 1;
        return replicas > 1 && MIN_INSYNC_REPLICAS.problem(value) == null && Long.parseLong(value.strip()) > quorum
                ? MIN_INSYNC_REPLICAS.key() + ": " + value + " (expected: at most " + quorum
                        + ", because a send waits for a majority of the replicas)"
                : null;
    }
}
