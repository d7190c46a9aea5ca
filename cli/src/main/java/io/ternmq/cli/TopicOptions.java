package io.ternmq.cli;

import io.ternmq.cli.client.TopicSettings;
import io.ternmq.cli.client.TopicType;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The topic settings as options; omitted ones keep their values. */
final class TopicOptions {

    private static final int QUEUES_MAX = 65_535;
    private static final String ANY = "any";
    private static final String OFF = "off";

    @Option(names = "--queues", paramLabel = "N", description = "number of queues on each broker (4 for a new topic)")
    private @Nullable Integer queueCount;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "the only message type accepted: normal, fifo, delay, transaction or priority; any for "
                    + "all. Enforced only for gRPC clients")
    private @Nullable String type;

    @Option(names = "--permission", paramLabel = "P", description = "read-write, read-only or write-only")
    private @Nullable String permission;

    @Option(
            names = "--cleanup",
            paramLabel = "POLICY",
            description = "cleanup policy: delete, or compaction, which keeps the newest message of each key")
    private @Nullable String cleanup;

    @Option(
            names = "--deduplicate",
            paramLabel = "TIME",
            description = "deduplication window, such as 10m: a message id sent again within it is stored only "
                    + "once; off disables it")
    private @Nullable String deduplicate;

    /** @throws UsageException if an option is invalid */
    UnaryOperator<TopicSettings> change() {
        List<UnaryOperator<TopicSettings>> changes = new ArrayList<>();
        if (queueCount != null) {
            int count = Ranges.check("--queues", queueCount, 1, QUEUES_MAX);
            changes.add(settings -> settings.withQueues(count));
        }
        if (type != null) {
            Optional<TopicType> declared = declared(type);
            changes.add(settings -> settings.withType(declared));
        }
        if (permission != null) {
            int bits = PermissionText.parse("--permission", permission);
            changes.add(settings -> settings.withPermission(bits));
        }
        if (cleanup != null) {
            boolean compacted = isCompaction(cleanup);
            changes.add(settings -> settings.withCompaction(compacted));
        }
        if (deduplicate != null) {
            String window = deduplicate.equalsIgnoreCase(OFF) ? "" : deduplicate;
            changes.add(settings -> settings.withDeduplication(window));
        }
        return settings -> {
            TopicSettings changed = settings;
            for (UnaryOperator<TopicSettings> change : changes) {
                changed = change.apply(changed);
            }
            return changed;
        };
    }

    private static Optional<TopicType> declared(String text) {
        Optional<TopicType> type = TopicType.parse(text);
        if (type.isEmpty() && !text.equalsIgnoreCase(ANY)) {
            throw new UsageException(
                    "--type: '" + text + "' (expected: normal, fifo, delay, transaction, priority or any)");
        }
        return type;
    }

    private static boolean isCompaction(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "compaction", "compact" -> true;
            case "delete" -> false;
            default -> throw new UsageException("--cleanup: '" + text + "' (expected: delete or compaction)");
        };
    }

    /** Returns the message type given on this command line, if any. */
    Optional<String> givenType() {
        return Optional.ofNullable(type).map(text -> text.toLowerCase(Locale.ROOT));
    }

    /** Returns the settings keyed by their JSON names, which are also the option names. */
    static Map<String, Object> fields(TopicSettings settings) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("queues", settings.readQueues());
        fields.put("type", settings.type());
        fields.put("permission", PermissionText.of(settings.permission()));
        fields.put("cleanup", settings.isCompacted() ? "compaction" : "delete");
        fields.put("deduplicate", settings.deduplication().orElse(OFF));
        return fields;
    }
}
