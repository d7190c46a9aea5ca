package io.ternmq.shard.record;

/**
 * Ends a half message's transaction. If that produced a message, the message was stored by the command that wrote this
 * record.
 */
public record HalfDecided(long id, Fate fate) implements HalfMessageChange {
    static final int KIND = 19;

    /** The outcome of a transaction. */
    public enum Fate {
        /** The message was delivered to its topic. */
        COMMITTED(0),
        /** The message will never be delivered. */
        ROLLED_BACK(1),
        /** The check limit was reached, and the message was moved to a topic for operators. */
        GIVEN_UP(2),
        /** The message was no longer readable. */
        LOST(3);

        private final int code;

        Fate(int code) {
            this.code = code;
        }

        private static Fate of(int code) {
            for (Fate fate : values()) {
                if (fate.code == code) {
                    return fate;
                }
            }
            throw new IllegalArgumentException("fate: " + code + " (expected: 0 to 3)");
        }
    }

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.longValue(id).intValue(fate.code);
    }

    public static HalfDecided decode(RecordInput in) {
        return new HalfDecided(in.longValue(), Fate.of(in.intValue()));
    }
}
