package io.ternmq.protocol.member;

/**
 * How the members of a group consume, according to the latest heartbeat.
 *
 * @param start where to start if the group has no committed offset
 */
public record ConsumerKind(Fetch fetch, Sharing sharing, Start start) {
    /** How messages are fetched. */
    public enum Fetch {
        /** The application pulls by offset. */
        PULL,
        /** The client library pulls by offset and calls a listener. */
        PUSH,
        /** The client library receives by lease (POP). */
        LEASE
    }

    /** RocketMQ's message model. */
    public enum Sharing {
        /** Each message goes to one member of the group. */
        CLUSTERING,
        /** Each message goes to every member. */
        BROADCASTING
    }

    /** The start position of a group without a committed offset. */
    public enum Start {
        /** Messages sent from now on. */
        LAST,
        /** The oldest retained message. */
        FIRST,
        /** The first message after a timestamp configured in the client. */
        TIME
    }

    /** The defaults of a push consumer in clustering mode. */
    public static final ConsumerKind DEFAULT = new ConsumerKind(Fetch.PUSH, Sharing.CLUSTERING, Start.LAST);
}
