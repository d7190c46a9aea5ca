package io.ternmq.node;

import io.ternmq.broker.core.PeerConsumption;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks a shard for the topics in which its groups of these names have offsets. The result is keyed by group. */
public record FindConsumedTopics(List<String> groups) implements ShardRequest<Map<String, Set<String>>> {

    /** Keeps each query short, because it runs on the shard's thread. */
    private static final int GROUPS_MAX = 256;

    private static final long WAIT_MS_MAX = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(FindConsumedTopics.class);

    /** Returns a lookup that queries every shard of the node except the given one. */
    public static PeerConsumption peersOf(Node node, int number) {
        return groups -> {
            List<String> names = List.copyOf(groups);
            List<ShardHandle> peers = node.router().shards().stream()
                    .filter(shard -> shard.number() != number && shard.state() != ShardHandle.State.LEADERLESS)
                    .toList();
            Map<String, Set<String>> topics = new HashMap<>();
            for (int from = 0; from < names.size() && !peers.isEmpty(); from += GROUPS_MAX) {
                var request = new FindConsumedTopics(names.subList(from, Math.min(from + GROUPS_MAX, names.size())));
                peers = request.collect(node, peers, topics);
            }
            return topics;
        };
    }

    /** Adds the shards' results to {@code topics}, and returns the shards that responded. */
    private List<ShardHandle> collect(Node node, List<ShardHandle> shards, Map<String, Set<String>> topics) {
        List<CompletableFuture<Map<String, Set<String>>>> calls = shards.stream()
                .map(shard -> node.callAsync(shard, node.internalCaller(), this))
                .toList();
        try {
            CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).get(WAIT_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failure) {
            // The health check reports an unreachable shard.
            LOG.debug("A shard did not report the topics of its groups: {}", failure.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        List<ShardHandle> responded = new ArrayList<>();
        for (int i = 0; i < calls.size(); i++) {
            var call = calls.get(i);
            if (!call.cancel(false) && !call.isCompletedExceptionally()) {
                responded.add(shards.get(i));
                call.join()
                        .forEach((group, found) -> topics.computeIfAbsent(group, absent -> new HashSet<>())
                                .addAll(found));
            }
        }
        return responded;
    }

    /** Uses no admin thread, because those of two shards could all be waiting for each other. */
    @Override
    public void execute(LocalShard shard, Client client, Callback<Map<String, Set<String>>> callback) {
        client.principal().requireOperator();
        client.submit(StateCommand.read(new LoopCallback<>(client, callback), this::read), callback);
    }

    private Map<String, Set<String>> read(Decision decision) {
        Map<String, Set<String>> topics = new HashMap<>();
        for (String group : groups) {
            if (decision.state().groups().get(group) != null) {
                topics.put(group, decision.progress().topics(group));
            }
        }
        return topics;
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
