package io.ternmq.node.messaging;

import io.ternmq.protocol.send.AutoCreation;
import io.ternmq.protocol.send.SendOrigin;
import io.ternmq.protocol.send.StoreOptions;
import io.ternmq.shard.timer.TimerRule;
import java.util.Locale;

/** The deliberate differences between the protocols. Everything else about a send or a receive is the same for all. */
public enum Profile {
    // Arguments: source of the ordering setting; tag comparison; start position of a new group; maximum count and bytes
    // per lease request; maximum count and bytes per read by offset; maximum wait in ms.
    REMOTING(Order.REQUEST, Tags.HASH, Start.REQUEST, 256, 256 << 10, 4_096, 512 << 10, 60_000),
    GRPC(Order.GROUP, Tags.EXACT, Start.LATEST, 256, 256 << 10, 256, 256 << 10, 60_000),
    HTTP(Order.GROUP_OR_KEYS, Tags.EXACT, Start.EARLIEST, 1_000, 4 << 20, 0, 0, 60_000),
    MQTT(Order.GROUP, Tags.EXACT, Start.EARLIEST, 32, 1 << 20, 4_096, 512 << 10, 60_000),
    KAFKA(Order.GROUP, Tags.EXACT, Start.EARLIEST, 4_096, 1 << 20, 16_384, 4 << 20, 60_000),
    EMBEDDED(
            Order.REQUEST,
            Tags.EXACT,
            Start.EARLIEST,
            Integer.MAX_VALUE,
            4 << 20,
            Integer.MAX_VALUE,
            4 << 20,
            Long.MAX_VALUE);

    /** The number of partitions per shard of an auto-created topic, if the send does not request a number. */
    public static final int NEW_TOPIC_PARTITIONS = 8;

    public static final AutoCreation NEW_TOPIC = AutoCreation.of(NEW_TOPIC_PARTITIONS);

    /** The longest delay of a timed message. */
    public static final long DELAY_MS_MAX = TimerRule.DELAY_MS_MAX;

    /** Selects whether the request or the group's settings decide on ordered delivery. */
    enum Order {
        REQUEST,
        GROUP,
        /** Ordering keys are honoured even if the group is not ordered. */
        GROUP_OR_KEYS
    }

    /** RocketMQ's remoting clients compare tags themselves, so the server compares only their hashes. */
    enum Tags {
        HASH,
        EXACT
    }

    /** The start position of a group without offsets, in a partition whose first message is old or has been deleted. */
    enum Start {
        REQUEST,
        LATEST,
        EARLIEST
    }

    final Order order;
    final Tags tags;
    final Start start;
    final int leaseCountMax;
    final int leaseBytesMax;
    final int readCountMax;
    final int readBytesMax;
    private final long waitMsMax;

    Profile(
            Order order,
            Tags tags,
            Start start,
            int leaseCountMax,
            int leaseBytesMax,
            int readCountMax,
            int readBytesMax,
            long waitMsMax) {
        this.order = order;
        this.tags = tags;
        this.start = start;
        this.leaseCountMax = leaseCountMax;
        this.leaseBytesMax = leaseBytesMax;
        this.readCountMax = readCountMax;
        this.readBytesMax = readBytesMax;
        this.waitMsMax = waitMsMax;
    }

    public int leaseCountMax() {
        return leaseCountMax;
    }

    public long waitMsMax() {
        return waitMsMax;
    }

    long cappedWaitMs(long requestedMs) {
        return Math.max(0, Math.min(requestedMs, waitMsMax));
    }

    /**
     * Returns whether consumers may pull their group's retry topic directly, as remoting push consumers do. All other
     * consumers get retries together with the other messages.
     */
    boolean mayPullRetries() {
        return this == REMOTING;
    }

    /** Returns the options of a routed send. */
    StoreOptions storeOptions() {
        return this == GRPC ? StoreOptions.of(SendOrigin.ClientKind.GRPC_ROUTED) : StoreOptions.STANDARD;
    }

    /**
     * Returns whether a send may auto-create its topic. False for gRPC, whose clients look up the topic's route before
     * sending. Also false for the embedded engine, which creates topics explicitly.
     */
    boolean createsTopics() {
        return this != GRPC && this != EMBEDDED;
    }

    String protocol() {
        return name().toLowerCase(Locale.ROOT);
    }
}
