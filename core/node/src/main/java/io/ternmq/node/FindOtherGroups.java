package io.ternmq.node;

import io.ternmq.broker.request.Client;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.retention.PeerGroups;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks a shard for the topics that a consumer group holds there which is not listed in {@code known}. The result has each
 * such topic, and also the topic followed by a space and one of those groups, which version 0.5 neither sends nor reads.
 *
 * @param known the groups to ignore, by topic
 */
public record FindOtherGroups(Map<String, Set<String>> known) implements ShardRequest<Set<String>> {
    /** Returns a lookup that queries every shard of the node except the given one. */
    public static PeerGroups peersOf(Node node, int number) {
        return new PeerGroups() {
            @Override
            public boolean hasPeers() {
                return node.router().count() > 1;
            }

            @Override
            public CompletableFuture<Map<String, String>> otherGroups(Map<String, Set<String>> known) {
                List<CompletableFuture<Set<String>>> calls = node.router().shards().stream()
                        .filter(shard -> shard.number() != number)
                        .map(shard -> node.callAsync(shard, node.internalCaller(), new FindOtherGroups(known)))
                        .toList();
                CompletableFuture<Map<String, String>> all = CompletableFuture.allOf(
                                calls.toArray(CompletableFuture<?>[]::new))
                        .thenApply(done -> byTopic(calls.stream().flatMap(call -> call.join().stream())));
                var _ = all.whenComplete((groups, failure) -> calls.forEach(call -> call.cancel(false)));
                return all;
            }
        };
    }

    private static Map<String, String> byTopic(Stream<String> entries) {
        return entries.map(entry -> entry.split(" ", 2))
                .collect(Collectors.toMap(
                        names -> names[0],
                        names -> names.length > 1 ? names[1] : "",
                        BinaryOperator.maxBy(Comparator.<String>naturalOrder())));
    }

    @Override
    public void execute(LocalShard shard, Client client, Callback<Set<String>> callback) {
        client.principal().requireOperator();
        shard.adminExecutor()
                .submit(
                        client,
                        admin -> admin.consumption().otherGroups(known).entrySet().stream()
                                .flatMap(other -> Stream.of(other.getKey(), other.getKey() + ' ' + other.getValue()))
                                .collect(Collectors.toSet()),
                        callback);
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
