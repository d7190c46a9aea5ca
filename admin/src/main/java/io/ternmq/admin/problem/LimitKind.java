package io.ternmq.admin.problem;

import java.util.Locale;

/**
 * Every limit that rejects, drops or pauses. Its code is public, because it is the subject of problems and a label of
 * metrics, so a constant must not be renamed.
 */
public enum LimitKind {
    MEMORY_METADATA("topics, groups, offsets, stored settings, persistent sessions and retained messages"),
    MEMORY_TRANSACTIONS("pending transactions and deduplication ids"),
    MEMORY_LEASES("unacknowledged messages and partitions being consumed"),
    MEMORY_CONNECTIONS("connections"),
    MEMORY_SUBSCRIPTIONS("subscriptions, group members and wills"),
    MEMORY_WAITING("waiting requests"),
    MEMORY_REQUESTS("requests in progress"),
    MEMORY_DELIVERIES("messages being delivered");

    /** Who shares a limit, and what happens when it is reached. */
    public enum Effect {
        /** All clients share the limit, so any of them may be rejected or delayed. */
        SHARED(ProblemKind.LIMIT_REACHED),
        /** Each client, group or session has its own limit. Beyond it, requests are rejected or messages dropped. */
        REJECTS_CLIENT(ProblemKind.CLIENT_LIMITED),
        /** Each client has its own limit, and waits when it reaches it. This is ordinary flow control. */
        PAUSES_CLIENT(ProblemKind.CLIENT_PAUSED);

        private final ProblemKind problem;

        Effect(ProblemKind problem) {
            this.problem = problem;
        }

        public ProblemKind problem() {
            return problem;
        }
    }

    private final Effect effect;
    private final String description;
    private final String setting;
    private final String remedy;
    private final boolean isBytes;

    /** A category of the memory budget. */
    LimitKind(String content) {
        this(
                Effect.SHARED,
                "memory for " + content,
                "memory.budget-size",
                "raise TERN_HEAP, which the budget follows, or delete what is no longer needed",
                true);
    }

    /** @param setting empty if the limit is fixed */
    LimitKind(Effect effect, String description, String setting, String remedy, boolean isBytes) {
        this.effect = effect;
        this.description = description;
        this.setting = setting;
        this.remedy = remedy;
        this.isBytes = isBytes;
    }

    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Effect effect() {
        return effect;
    }

    public String description() {
        return description;
    }

    public String setting() {
        return setting;
    }

    public String remedy() {
        return remedy;
    }

    /** Formats an amount in this limit's unit. */
    String format(long amount) {
        return isBytes ? amount / 1024 + " KiB" : Long.toString(amount);
    }
}
