package io.ternmq.node.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.broker.send.ProduceService;
import io.ternmq.node.Caller;
import io.ternmq.node.DetachedCaller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.AutoCreation;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Auto-creates topics for the sends to one shard. Only the metadata shard creates a topic that all shards share, so a
 * send to another shard waits until that shard has replicated the topic. Later sends of the same event loop wait behind
 * it. Thread-safe.
 */
final class TopicCreations {

    private static final long POLL_MS = 20;
    private static final int POLLS_MAX = 250;

    /** The heap estimate of a waiting send, without its content. */
    private static final int SEND_BYTES = 1_024;

    private final LocalShard shard;
    private final Node node;
    private final ProduceService produce;

    /** Each list is confined to its event loop. */
    private final Map<Key, List<WaitingSend>> waiting = new ConcurrentHashMap<>();

    /** Includes the user, because one user's quota must not reject the sends of another. */
    private record Key(LoopReplies loop, String topic, String user) {
        Key(Client client, String topic) {
            this(client.replies(), topic, client.principal().name());
        }
    }

    private record WaitingSend(Client client, ProduceRequest request, ProduceCallback callback, long bytes) {}

    TopicCreations(LocalShard shard, ProduceService produce) {
        this.shard = shard;
        this.node = shard.node();
        this.produce = produce;
    }

    void send(Client client, ProduceRequest request, ProduceCallback callback) {
        List<WaitingSend> earlier = waiting.isEmpty() ? null : waiting.get(new Key(client, request.topic()));
        AutoCreation creation =
                earlier == null && isMissing(request.topic()) ? request.target().autoCreation() : null;
        if (earlier == null && creation == null) {
            produce.send(client, request, callback);
            return;
        }
        WaitingSend send;
        try {
            send = retain(client, request, callback);
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
            return;
        }
        var key = new Key(client, request.topic());
        waiting.computeIfAbsent(key, absent -> new ArrayList<>()).add(send);
        if (creation != null) {
            create(key, client, new FindOrCreateTopic(request.topic(), creation.template(), creation.queues(), false));
        }
    }

    private boolean isMissing(String topic) {
        return shard.number() != 0 && shard.broker().catalog().topic(topic) == null && Names.isShardedTopic(topic);
    }

    private WaitingSend retain(Client client, ProduceRequest request, ProduceCallback callback) {
        client.principal().requireSend(request.topic());
        long bytes = request.messages().contentBytes() + SEND_BYTES;
        if (!node.memory().tryCharge(MemoryUse.REQUESTS, client.owner(), bytes)) {
            throw RejectedException.overBudget(node.memory(), MemoryUse.REQUESTS, client.owner());
        }
        return new WaitingSend(client, request.retain(), callback, bytes);
    }

    private void create(Key key, Client sender, FindOrCreateTopic request) {
        Caller own = node.internalCaller();
        var creator = new DetachedCaller("", sender.principal(), sender.address(), own.memory(), own.callerLoop());
        var _ = node.callAsync(node.router().metadata(), creator, request).whenComplete((created, failure) -> {
            if (failure == null) {
                awaitReplication(key, POLLS_MAX);
            } else if (failure instanceof RejectedException rejection && !isTransient(rejection.errorCode())) {
                end(key, rejection);
            } else {
                end(key, notYet(key));
            }
        });
    }

    /** These codes describe the metadata shard. The send itself has had no effect, and this shard is running. */
    private static boolean isTransient(ErrorCode code) {
        return code == ErrorCode.OUTCOME_UNKNOWN || code == ErrorCode.STOPPED;
    }

    private void awaitReplication(Key key, int pollsLeft) {
        if (shard.broker().catalog().topic(key.topic) != null) {
            end(key, null);
        } else if (pollsLeft == 0) {
            end(key, notYet(key));
        } else {
            node.internalCaller().callerLoop().later(POLL_MS, () -> awaitReplication(key, pollsLeft - 1));
        }
    }

    private RejectedException notYet(Key key) {
        return new RejectedException(
                ErrorCode.BUSY,
                "the topic '" + key.topic + "' has not reached "
                        + shard.identity().brokerName() + " yet; try again later");
    }

    private void end(Key key, @Nullable RejectedException rejection) {
        key.loop.run(() -> {
            for (WaitingSend send : Objects.requireNonNull(waiting.remove(key))) {
                node.memory().release(MemoryUse.REQUESTS, send.client.owner(), send.bytes);
                try {
                    if (rejection == null) {
                        produce.send(send.client, send.request, send.callback);
                    } else {
                        send.callback.onRejected(rejection);
                    }
                } catch (RuntimeException invalid) { // must not keep the other sends from their responses
                    send.callback.onRejected(
                            new RejectedException(ErrorCode.BAD_MESSAGE, String.valueOf(invalid.getMessage())));
                } finally {
                    send.request.messages().release();
                }
            }
        });
    }
}
