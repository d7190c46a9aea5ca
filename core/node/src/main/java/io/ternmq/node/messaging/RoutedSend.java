package io.ternmq.node.messaging;

import io.ternmq.admin.MessageKeys;
import io.ternmq.node.Caller;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.shard.catalog.Partitioner;
import java.util.Iterator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Routes one send to a shard. The send moves to another shard only after a rejection, which guarantees that nothing was
 * stored. After an unknown outcome, the send is retried on the same shard with the same message ids. Confined to the
 * caller's event loop.
 */
final class RoutedSend implements Callback<Sent> {
    /** How long a shard may take to replicate a new or changed topic from the metadata shard. */
    private static final long REPLICATION_MS_MAX = 3_000;

    private static final long RETRY_MS = 25;

    private final ShardRouter router;
    private final ShardChooser chooser;
    private final TopicLookups lookups;
    private final Caller caller;
    private final Send send;
    private final Callback<Sent> callback;
    private ShardHandle shard;
    private boolean isKeyed;
    private int routeSize;
    private boolean mayFailOver;
    private @Nullable Iterator<ShardHandle> alternatives;
    private long waitedMs;

    /** @param send the send; in a cluster, its messages must already have ids */
    RoutedSend(Messaging messaging, Caller caller, Send send, Callback<Sent> callback) {
        this.router = messaging.router;
        this.chooser = messaging.chooser;
        this.lookups = messaging.lookups;
        this.caller = caller;
        this.send = send;
        this.callback = callback;
        this.shard = router.metadata();
    }

    /**
     * @param clientsId the first message's id if the client chose it, or else null. The id is used for routing, so that
     *     a retry by the client reaches the same shard.
     */
    void start(@Nullable String clientsId) {
        JobRequest job = send.options().job();
        if (job != null) {
            JobRequest.requireSupported(send.topic());
            storeByKey(layout -> chooser.byJobKey(layout, job.key()));
            return;
        }
        String broker = send.broker();
        String key = Partitioner.routingKey(send.messages().get(0).properties());
        if (broker != null) {
            storeIn(chooser.named(broker, send.topic()));
        } else if (send.queueId() == Send.ANY_QUEUE && key != null) {
            storeInOrder(key);
        } else if (send.queueId() != Send.ANY_QUEUE || !chooser.isSharded(send.topic())) {
            storeIn(chooser.first(send.topic()));
        } else if (clientsId != null) {
            storeByKey(layout -> chooser.byId(layout, clientsId));
        } else {
            startAt(chooser.inTurn(send.topic()));
        }
    }

    /** Starts with this shard, and tries the others if it rejects the messages. */
    void startAt(ShardHandle first) {
        mayFailOver = true;
        storeIn(first);
    }

    /** Tells the shard the partition count that the key was mapped with, so that it can reject an outdated choice. */
    private void storeInOrder(String key) {
        if (chooser.isSharded(send.topic())) {
            storeByKey(layout -> {
                routeSize = chooser.routeSize(layout);
                return layout.isCompacted() && send.property(PropertyNames.SHARDING_KEY) == null
                        ? chooser.byCompactedKey(layout, MessageKeys.escape(key))
                        : chooser.byOrderingKey(layout, key);
            });
        } else {
            KeyRouting layout = chooser.layout(send.topic());
            routeSize = layout == null ? 0 : chooser.routeSize(layout);
            storeIn(router.metadata());
        }
    }

    private void redirect() {
        try {
            start(null);
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
        }
    }

    /**
     * Stores the messages in the shard that their key maps to. A missing topic is created first, because the
     * key-to-shard mapping depends on the topic's settings.
     */
    private void storeByKey(Function<KeyRouting, ShardHandle> choose) {
        isKeyed = true;
        KeyRouting layout = lookups.known(caller, send.topic());
        if (layout != null) {
            storeIn(choose.apply(layout));
            return;
        }
        boolean mayCreate = send.profile().createsTopics() && !send.options().isCancel();
        lookups.find(caller, send.topic(), mayCreate, after(found -> storeIn(choose.apply(found))));
    }

    private void storeIn(ShardHandle target) {
        shard = target;
        JobRequest job = send.options().job();
        // Another shard's rejection lets the send move on, instead of waiting there for the topic's creation.
        boolean mayCreate =
                send.profile().createsTopics() && (target.number() == 0 || send.broker() != null || job != null);
        var _ = target.call(caller, new StoreMessages(send, mayCreate, routeSize), this);
    }

    @Override
    public void onSuccess(Sent sent) {
        callback.onSuccess(sent);
    }

    @Override
    public void onRejected(RejectedException rejection) {
        ErrorCode code = rejection.errorCode();
        if (code == ErrorCode.OUTCOME_UNKNOWN) {
            callback.onUnknown(rejection.detail());
        } else if (code == ErrorCode.UNKNOWN_TOPIC && send.options().isCancel()) {
            callback.onSuccess(Sent.of(JobOutcome.NOT_PENDING));
        } else if (isKeyed && code == ErrorCode.UNKNOWN_TOPIC && shard.number() != 0 && waitedMs < REPLICATION_MS_MAX) {
            waitedMs += RETRY_MS;
            caller.callerLoop().later(RETRY_MS, () -> storeIn(shard));
        } else if (code == ErrorCode.STALE_ROUTE && waitedMs < REPLICATION_MS_MAX) {
            waitedMs += RETRY_MS;
            caller.callerLoop().later(RETRY_MS, this::redirect);
        } else if (mayFailOver && isOfOneShard(code) && alternatives().hasNext()) {
            storeIn(alternatives().next());
        } else {
            callback.onRejected(rejection);
        }
    }

    private Iterator<ShardHandle> alternatives() {
        if (alternatives == null) {
            alternatives = chooser.after(shard, send.topic()).iterator();
        }
        return alternatives;
    }

    /**
     * Returns whether a rejection with this code may be specific to one shard, so that another shard could accept the
     * request.
     */
    static boolean isOfOneShard(ErrorCode code) {
        return code.kind() != ErrorCode.Kind.INVALID && code.kind() != ErrorCode.Kind.FORBIDDEN;
    }

    @Override
    public void onUnknown(String detail) {
        callback.onUnknown(detail);
    }
}
