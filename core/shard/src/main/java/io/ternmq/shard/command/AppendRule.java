package io.ternmq.shard.command;

/**
 * Extends an append with the checks and records that one kind of message needs, such as a timed or half message. Called
 * on the shard thread.
 */
public interface AppendRule {
    AppendRule NONE = new AppendRule() {
        @Override
        public boolean admits(Command command, Decision decision) {
            return true;
        }

        @Override
        public void appended(EncodedMessage message, Decision decision) {}
    };

    /** For a message that records a change of state, and so may use the disk's reserve like that change. */
    AppendRule FROM_RESERVE = new AppendRule() {
        @Override
        public boolean admits(Command command, Decision decision) {
            return true;
        }

        @Override
        public boolean admitsBytes(Command command, long bytes, Decision decision) {
            return decision.admitsRecords(command, bytes + Decision.RECORDS_BYTES);
        }

        @Override
        public void appended(EncodedMessage message, Decision decision) {}
    };

    /** Returns whether the command may append its messages; if not, the rule has rejected the command. */
    boolean admits(Command command, Decision decision);

    /** Like {@link #admits}, for the disk space of the messages. */
    default boolean admitsBytes(Command command, long bytes, Decision decision) {
        return decision.admitsWrite(command, bytes);
    }

    /** Appends a message to the given queue. A rule may redirect it to a holding queue instead. */
    default void append(EncodedMessage message, int queueNo, Decision decision) {
        decision.append(message, queueNo);
        appended(message, decision);
    }

    /** Returns the delivery time until which the rule holds the message back; 0 if it does not. */
    default long dueMs(EncodedMessage message) {
        return 0;
    }

    /** Called once a message has its offset and position. Records appended here are stored atomically with it. */
    void appended(EncodedMessage message, Decision decision);

    /** Returns whether a shard that acknowledges sends before their commit may do so for this one. */
    default boolean allowsEarlyAck() {
        return true;
    }
}
