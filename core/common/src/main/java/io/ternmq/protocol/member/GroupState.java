package io.ternmq.protocol.member;

/**
 * The stored state of a coordinated group, apart from its members.
 *
 * @param epoch the generation or the group epoch; it never decreases while the group exists
 * @param protocolType such as {@code consumer} or {@code connect}; empty if no member has ever joined
 * @param protocol the name of the assignor; empty if there is none
 * @param leader the member that computes the assignment in the classic protocol; empty if there is none
 */
public record GroupState(Type type, Phase phase, int epoch, String protocolType, String protocol, String leader) {

    /** The protocol type of members that consume topics. */
    public static final String CONSUMER = "consumer";

    public static final GroupState UNUSED = new GroupState(Type.CLASSIC, Phase.EMPTY, 0, "", "", "");

    /** How the members agree on an assignment. */
    public enum Type {
        /** All members join again, and one of them assigns the partitions. */
        CLASSIC,
        /** The coordinator assigns the partitions, and each member catches up by itself (KIP-848). */
        INCREMENTAL;

        /** Returns the value of Kafka's {@code group.protocol}. */
        public String label() {
            return this == CLASSIC ? "classic" : "consumer";
        }
    }

    /** The progress of a rebalance. */
    public enum Phase {
        EMPTY,
        /** A classic group waits for its members to join again. */
        PREPARING_REBALANCE,
        /** A classic group waits for its leader's assignment. */
        COMPLETING_REBALANCE,
        /** Some members of an incremental group do not own their target partitions yet. */
        RECONCILING,
        STABLE;

        /** Returns Kafka's name. */
        public String label() {
            return switch (this) {
                case EMPTY -> "Empty";
                case PREPARING_REBALANCE -> "PreparingRebalance";
                case COMPLETING_REBALANCE -> "CompletingRebalance";
                case RECONCILING -> "Reconciling";
                case STABLE -> "Stable";
            };
        }
    }
}
