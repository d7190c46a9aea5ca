package io.ternmq.shard.command;

import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The topics that a group began to consume before they existed, so that all of their messages are new to it. Offsets
 * cannot record this. Each group has a key-value entry, in a reserved namespace that earlier versions ignore.
 */
public final class AwaitedTopics {

    private static final String NAMESPACE = "TERN_GROUP_AWAITED";
    private static final int CHARS_MAX = 32_000;

    private AwaitedTopics() {}

    public static boolean contains(Decision decision, String group, String topic) {
        return of(decision, group).contains(topic);
    }

    /** @throws RejectedException if the group does not exist, or awaits too many topics */
    public static void add(Decision decision, String group, String topic) {
        if (decision.state().groups().get(group) == null) {
            throw RejectedException.unknownGroup(group);
        }
        Set<String> topics = of(decision, group);
        topics.removeAll(decision.state().progress().topics(group));
        topics.add(topic);
        var key = new SettingKey(NAMESPACE, group);
        String value = String.join(" ", topics);
        if (value.length() > CHARS_MAX) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "missing topics of group '" + group + "': " + value.length() + " characters (expected: at most "
                            + CHARS_MAX + "; create them first)");
        }
        decision.requireMemory(MemoryUse.METADATA, decision.state().settings().growthBytes(key, value));
        StateCommands.putSetting(decision, key, value);
    }

    static void remove(Decision decision, String group, String topic) {
        Set<String> topics = of(decision, group);
        if (!topics.remove(topic)) {
            return;
        }
        if (topics.isEmpty()) {
            removeGroup(decision, group);
        } else {
            decision.state()
                    .settings()
                    .decidePut(new SettingKey(NAMESPACE, group), String.join(" ", topics))
                    .ifPresent(decision::append);
        }
    }

    static void removeGroup(Decision decision, String group) {
        decision.state()
                .settings()
                .decideDelete(new SettingKey(NAMESPACE, group))
                .ifPresent(decision::append);
    }

    private static Set<String> of(Decision decision, String group) {
        String value = decision.state().settings().get(new SettingKey(NAMESPACE, group));
        return new TreeSet<>(value == null ? List.of() : List.of(value.split(" ", -1)));
    }
}
