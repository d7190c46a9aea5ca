package io.ternmq.cli.dlq;

import io.ternmq.admin.MessageKeys;
import io.ternmq.cli.argument.MessageTexts;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.protocol.message.PropertyNames;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that select a dead letter and the changes to apply before it is resent. */
final class DeadLetterChange {

    @Mixin
    private final NewBodyOptions newBody = new NewBodyOptions();

    @Option(names = "--offset", paramLabel = "N", description = "the dead letter at this offset")
    private @Nullable Long offset;

    @Option(names = "--id", paramLabel = "ID", description = "the dead letter with this id")
    private @Nullable String id;

    @Option(names = "--to", paramLabel = "TOPIC", description = "send to this topic instead of the original one")
    private @Nullable String topic;

    @Option(names = "--tag", paramLabel = "TAG", description = "new tag")
    private @Nullable String tag;

    @Option(names = "--key", paramLabel = "KEY", description = "new keys; may be repeated")
    private List<String> keys = List.of();

    @Option(names = "--property", paramLabel = "NAME=VALUE", description = "set a property; may be repeated")
    private Map<String, String> properties = Map.of();

    /** @param terminal whether an interactive editor can be used */
    void check(boolean terminal) {
        if ((offset == null) == (id == null)) {
            throw new UsageException("choose the dead letter with either --offset or --id");
        }
        if (changesNothingElse() && !newBody.isGiven() && !terminal) {
            throw new UsageException("nothing to change (expected: --body, --file, --tag, --key, --property or --to,"
                    + " or a terminal for the editor)");
        }
        if (topic != null) {
            NameArguments.checkTopic(topic);
        }
        if (tag != null) {
            MessageTexts.checkTag("--tag", tag);
        }
        keys.forEach(key -> MessageTexts.checkKey("--key", key));
        MessageTexts.checkProperties(properties);
    }

    private boolean changesNothingElse() {
        return topic == null && tag == null && keys.isEmpty() && properties.isEmpty();
    }

    /** Returns the dead letter's id; empty if it is selected by {@link #offset}. */
    Optional<String> id() {
        return Optional.ofNullable(id);
    }

    long offset() {
        return offset == null ? -1 : offset;
    }

    Optional<String> topic() {
        return Optional.ofNullable(topic);
    }

    /**
     * Returns the properties to set, including the tag and the keys, keyed by the names that RocketMQ's wire protocol
     * uses.
     */
    Map<String, String> properties() {
        Map<String, String> all = new LinkedHashMap<>(properties);
        if (tag != null) {
            all.put(PropertyNames.TAGS, tag);
        }
        if (!keys.isEmpty()) {
            all.put(PropertyNames.KEYS, MessageKeys.join(keys));
        }
        return all;
    }

    /** Returns the new body, or empty to keep the old one. Opens the editor if no option specifies a change. */
    Optional<byte[]> body(byte[] old) throws IOException {
        Optional<byte[]> given = newBody.body();
        if (given.isPresent() || !changesNothingElse()) {
            return given;
        }
        return Optional.of(EditorSession.edit(old, System.getenv()));
    }

    boolean isUnchanged(byte[] old, Optional<byte[]> body) {
        return changesNothingElse() && body.isPresent() && Arrays.equals(body.get(), old);
    }
}
