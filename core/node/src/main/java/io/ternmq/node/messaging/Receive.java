package io.ternmq.node.messaging;

import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.lease.LaneMember;
import io.ternmq.shard.lease.Renewal;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a client's receive by lease. The client's {@link Profile} and the group's settings supply the
 * remaining options. Do not modify an instance after passing it to a receive method.
 */
public final class Receive {
    public static final int ANY_QUEUE = LeaseRequest.ANY_QUEUE;
    public static final long LEASE_MS_DEFAULT = 60_000;
    public static final long LEASE_MS_MAX = 12 * 3_600_000L;
    public static final int LANE_CHARS_MAX = LaneMember.LANE_CHARS_MAX;

    private static final int BULK_COUNT_MAX = 2_048;

    /**
     * The size limit of a bulk receive. It is slightly below the size that makes a connection unwritable, so that one
     * response does not delay the next.
     */
    private static final int BULK_BYTES_MAX = 480 << 10;

    /** The count limit for a client that requests more than {@link #BULK_COUNT_MAX} records as batches. */
    private static final int BATCHED_COUNT_MAX = 4_096;

    /**
     * The size limit, in stored bytes, of a large receive as batches (see {@link #BATCHED_COUNT_MAX}). It
     * equals the response memory that one connection may use by default.
     */
    private static final int BATCHED_BYTES_MAX = 768 << 10;

    private final Profile profile;
    private final String group;
    private final TopicSubscription subscription;
    private int count = 1;
    private long waitMs;
    private long leaseMs = LEASE_MS_DEFAULT;

    // options of a receive from one local shard
    private int queueId = ANY_QUEUE;
    private int bytesMax;
    private Ordering ordering = Ordering.NONE;
    private int perKeyMax;
    private boolean fromLatest;
    private LaneMember lane = LaneMember.BASE;
    private @Nullable Renewal renewal;
    private @Nullable String attemptId;

    // options of a receive from all shards
    private boolean renewsWhileOpen;
    private @Nullable PollingMember member;
    private IntPredicate shards = shard -> true;

    private Receive(Profile profile, String group, TopicSubscription subscription) {
        this.profile = profile;
        this.group = group;
        this.subscription = subscription;
        this.bytesMax = profile.leaseBytesMax;
    }

    /** Creates a receive of one message that does not wait. */
    public static Receive of(Profile profile, String group, TopicSubscription subscription) {
        return new Receive(profile, group, subscription);
    }

    public Receive count(int requested) {
        count = Math.max(1, Math.min(requested, profile.leaseCountMax));
        return this;
    }

    /**
     * Like {@link #count}, with higher limits than the profile's, for a client that is draining a backlog.
     *
     * @param isBatched whether records are sent as batches, whose size is unknown until they are read. Such a
     *     client requests more than 2,048 records only if its recent messages were small enough to keep the response
     *     small.
     */
    public Receive bulk(int requested, boolean isBatched) {
        boolean areSmall = isBatched && requested > BULK_COUNT_MAX;
        count = Math.max(1, Math.min(requested, areSmall ? BATCHED_COUNT_MAX : BULK_COUNT_MAX));
        bytesMax = areSmall ? BATCHED_BYTES_MAX : BULK_BYTES_MAX;
        return this;
    }

    public Receive waitMs(long requested) {
        waitMs = profile.cappedWaitMs(requested);
        return this;
    }

    public Receive leaseMs(long requested) {
        leaseMs = Math.max(1, requested);
        return this;
    }

    public Receive queueId(int id) {
        queueId = id;
        return this;
    }

    /** Requests ordered delivery. Has no effect if the profile takes ordering from the group's settings. */
    public Receive ordering(Ordering requested) {
        ordering = requested;
        return this;
    }

    /** Lets an ordered receive return several ordering keys, with up to this many messages each; 0 for one key. */
    public Receive perKeyMax(int requested) {
        perKeyMax = Math.max(0, requested);
        return this;
    }

    /**
     * Requests that a new group starts at the end of a partition. Has no effect if the profile defines the start
     * position.
     */
    public Receive fromLatest(boolean requested) {
        fromLatest = requested;
        return this;
    }

    /**
     * Selects the canary lane.
     *
     * @param name the lane's name; empty for regular (non-canary) consumers
     * @param memberName unique within the group
     */
    public Receive lane(String name, String memberName) {
        lane = name.isEmpty() ? LaneMember.BASE : new LaneMember(name, memberName);
        return this;
    }

    /**
     * Renews the leases until they are settled, for as long as the condition holds. The condition is tested on the
     * shard's thread.
     */
    public Receive renewWhile(BooleanSupplier condition) {
        renewal = condition::getAsBoolean;
        return this;
    }

    /** Makes a repeated request with this id get the same messages. */
    public Receive attemptId(@Nullable String id) {
        attemptId = id;
        return this;
    }

    /**
     * Renews the leases until they are settled. Renewal stops early if the caller closes, or if its node can no longer
     * reach the shard's leader.
     */
    public Receive renewWhileOpen() {
        renewsWhileOpen = true;
        return this;
    }

    /** Lists the caller as a member of the group while the request waits and for one minute afterwards. */
    public Receive member(PollingMember identity) {
        member = identity;
        return this;
    }

    /** Receives only from the shards with these numbers. */
    public Receive shards(IntPredicate numbers) {
        shards = numbers;
        return this;
    }

    public String group() {
        return group;
    }

    public String topic() {
        return subscription.topic();
    }

    public long waitMs() {
        return waitMs;
    }

    public long leaseMs() {
        return leaseMs;
    }

    public boolean isOrdered() {
        return ordering == Ordering.ALL;
    }

    Profile profile() {
        return profile;
    }

    boolean includes(int shard) {
        return shards.test(shard);
    }

    LeaseQuery toQuery() {
        return new LeaseQuery(
                profile,
                group,
                topic(),
                subscription.expressionType(),
                subscription.expression(),
                count,
                leaseMs,
                renewsWhileOpen,
                member);
    }

    LeaseRequest toRequest(GroupConfig config, boolean withRetries) {
        Ordering wanted = switch (profile.order) {
            case REQUEST -> ordering;
            case GROUP -> config.ordered() ? Ordering.ALL : Ordering.NONE;
            case GROUP_OR_KEYS -> config.ordered() ? Ordering.ALL : Ordering.KEYS;
        };
        return new LeaseRequest(
                group,
                topic(),
                queueId,
                subscription,
                profile.tags == Profile.Tags.EXACT,
                wanted.inGroup(config.attributes()),
                withRetries,
                profile.start == Profile.Start.REQUEST ? fromLatest : profile.start == Profile.Start.LATEST,
                count,
                bytesMax,
                leaseMs,
                waitMs,
                lane,
                renewal,
                attemptId,
                perKeyMax);
    }
}
