package io.ternmq.protocol.remoting;

import org.jspecify.annotations.Nullable;

/**
 * The ext fields of {@link RequestCode#PULL_MESSAGE} and {@link RequestCode#LITE_PULL_MESSAGE}.
 *
 * @param sysFlag the {@code FLAG_…} bits
 * @param commitOffset the group's offset to commit, if {@link #commits}
 * @param suspendTimeoutMs the long-poll timeout, if {@link #suspends}
 * @param subscription the filter expression; null unless {@link #carriesSubscription}
 * @param subVersion the subscription's version, in epoch milliseconds
 * @param expressionType {@code TAG} or {@code SQL92}; null means {@code TAG}
 * @param maxBytes maximum bytes to return; -1 if unspecified
 */
public record PullRequest(
        String consumerGroup,
        String topic,
        int queueId,
        long queueOffset,
        int maxMessages,
        int sysFlag,
        long commitOffset,
        long suspendTimeoutMs,
        @Nullable String subscription,
        long subVersion,
        @Nullable String expressionType,
        int maxBytes) {
    public static final int FLAG_COMMIT_OFFSET = 1;
    public static final int FLAG_SUSPEND = 1 << 1;
    public static final int FLAG_SUBSCRIPTION = 1 << 2;

    public static PullRequest read(RemotingFrame frame, NameCache names) {
        return new PullRequest(
                name(frame, "consumerGroup", names),
                name(frame, "topic", names),
                frame.getInt("queueId"),
                frame.getLong("queueOffset"),
                frame.getInt("maxMsgNums"),
                frame.getInt("sysFlag"),
                frame.getLong("commitOffset"),
                frame.getLong("suspendTimeoutMillis"),
                subscription(frame, names),
                frame.getLong("subVersion"),
                optionalName(frame, "expressionType", names),
                frame.getInt("maxMsgBytes", -1));
    }

    public boolean commits() {
        return (sysFlag & FLAG_COMMIT_OFFSET) != 0;
    }

    public boolean suspends() {
        return (sysFlag & FLAG_SUSPEND) != 0;
    }

    public boolean carriesSubscription() {
        return (sysFlag & FLAG_SUBSCRIPTION) != 0;
    }

    /**
     * Returns the subscription, or null if the request's subscription flag is not set. Without the flag the field is
     * not read, because it may be long and would stay in memory during a long poll.
     */
    private static @Nullable String subscription(RemotingFrame frame, NameCache names) {
        return (frame.getInt("sysFlag") & FLAG_SUBSCRIPTION) == 0 ? null : optionalName(frame, "subscription", names);
    }

    private static String name(RemotingFrame frame, String field, NameCache names) {
        String name = optionalName(frame, field, names);
        if (name == null) {
            throw new BadFieldException(field, null, "a value");
        }
        return name;
    }

    private static @Nullable String optionalName(RemotingFrame frame, String field, NameCache names) {
        HeaderFields fields = frame.fields();
        int number = fields.find(field);
        return number < 0 ? null : names.string(fields.text(), fields.valueBegin(number), fields.valueEnd(number));
    }
}
