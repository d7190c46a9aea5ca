package io.ternmq.kafka.transaction;

import io.ternmq.admin.NameEscaping;
import io.ternmq.coordinator.transaction.CoordinatedTransactions;
import io.ternmq.coordinator.transaction.TransactionRequest;
import io.ternmq.kafka.api.DescribeTransactionsApi;
import io.ternmq.kafka.api.DescribeTransactionsApi.Described;
import io.ternmq.kafka.api.ListTransactionsApi;
import io.ternmq.kafka.api.OffsetCommitApi;
import io.ternmq.kafka.api.WriteTxnMarkersApi;
import io.ternmq.kafka.api.WriteTxnMarkersApi.MarkerResult;
import io.ternmq.kafka.api.WriteTxnMarkersApi.WantedMarker;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.group.GroupReplies;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.protocol.send.TransactionalId.Open;
import io.ternmq.protocol.send.TransactionalId.Phase;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists, describes and aborts transactions. */
final class TransactionAdminHandlers {
    private static final Set<String> OPEN_STATES =
            Set.of("Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence");
    private static final Set<String> OTHER_STATES = Set.of("Empty", "CompleteCommit", "CompleteAbort", "Dead");

    private final CoordinatedTransactions transactions;
    private final KafkaBrokers brokers;
    private final LongSupplier clockMs;

    TransactionAdminHandlers(CoordinatedTransactions transactions, KafkaBrokers brokers, LongSupplier clockMs) {
        this.transactions = transactions;
        this.brokers = brokers;
        this.clockMs = clockMs;
    }

    private void find(
            KafkaConnection client,
            TransactionRequest<Map<String, TransactionalId>> request,
            BiConsumer<KafkaError, Map<String, TransactionalId>> result) {
        transactions.call(
                client,
                request,
                reply -> client.guard(() -> {
                    KafkaError error = TransactionReplies.error(client, reply, true);
                    // Java's admin client repeats a listing only after this error.
                    result.accept(
                            error == KafkaError.COORDINATOR_NOT_AVAILABLE
                                    ? KafkaError.COORDINATOR_LOAD_IN_PROGRESS
                                    : error,
                            Objects.requireNonNullElse(reply.value(), Map.of()));
                }));
    }

    /** Clients join the lists of all brokers, so only the coordinator's has entries. */
    void list(ListTransactionsApi.Request request, KafkaExchange<ListTransactionsApi.Response> exchange) {
        Set<String> states = new LinkedHashSet<>(request.stateFilters());
        Set<Long> producerIds = new HashSet<>(request.producerIdFilters());
        List<String> unknown = states.stream()
                .filter(state -> !OPEN_STATES.contains(state) && !OTHER_STATES.contains(state))
                .toList();
        var query = new TransactionRequest.ListIds(
                !states.isEmpty() && OPEN_STATES.containsAll(states),
                Objects.requireNonNullElse(request.transactionalIdPattern(), ""));
        find(exchange.connection(), query, (error, found) -> {
            long nowMs = clockMs.getAsLong();
            List<ListTransactionsApi.Listed> listed = new ArrayList<>();
            found.forEach((id, state) -> {
                if ((states.isEmpty() || states.contains(name(state.phase())))
                        && (producerIds.isEmpty()
                                || producerIds.contains(state.producer().id()))
                        && (request.durationFilter() < 0 || nowMs - state.startMs() > request.durationFilter())) {
                    listed.add(
                            new ListTransactionsApi.Listed(id, state.producer().id(), name(state.phase())));
                }
            });
            exchange.respond(new ListTransactionsApi.Response(
                    0, error, unknown, brokers.serves(exchange.connection(), 0) ? listed : List.of()));
        });
    }

    private static String name(Phase phase) {
        return switch (phase) {
            case EMPTY -> "Empty";
            case ONGOING -> "Ongoing";
            case PREPARE_COMMIT -> "PrepareCommit";
            case PREPARE_ABORT -> "PrepareAbort";
            case COMPLETE_COMMIT -> "CompleteCommit";
            case COMPLETE_ABORT -> "CompleteAbort";
        };
    }

    void describe(DescribeTransactionsApi.Request request, KafkaExchange<DescribeTransactionsApi.Response> exchange) {
        List<String> ids = request.transactionalIds().stream().distinct().toList();
        Principal principal = exchange.connection().principal();
        find(
                exchange.connection(),
                new TransactionRequest.DescribeIds(ids),
                (error, found) -> exchange.respond(new DescribeTransactionsApi.Response(
                        0,
                        ids.stream()
                                .map(id -> described(principal, id, error, found.get(id)))
                                .toList())));
    }

    private static Described described(
            Principal principal, String id, KafkaError error, @Nullable TransactionalId state) {
        if (state == null) {
            KafkaError missing = CoordinatedTransactions.mayView(principal, id)
                    ? KafkaError.TRANSACTIONAL_ID_NOT_FOUND
                    : KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            return new Described(error == KafkaError.NONE ? missing : error, id, "", 0, 0, 0, (short) 0, List.of());
        }
        List<DescribeTransactionsApi.TopicData> topics = Stream.ofNullable(state.open())
                .flatMap(open -> open.partitions().entrySet().stream())
                .filter(topic -> principal.mayViewTopic(topic.getKey()))
                .map(topic -> new DescribeTransactionsApi.TopicData(
                        NameEscaping.unescape(topic.getKey()),
                        topic.getValue().stream().sorted().toList()))
                .toList();
        return new Described(
                KafkaError.NONE,
                id,
                name(state.phase()),
                state.timeoutMs(),
                state.startMs(),
                state.producer().id(),
                (short) state.producer().epoch(),
                topics);
    }

    /** Aborts each producer's whole transaction, because a marker in one partition would break its atomicity. */
    void abort(WriteTxnMarkersApi.Request request, KafkaExchange<WriteTxnMarkersApi.Response> exchange) {
        KafkaConnection client = exchange.connection();
        GroupReplies.<WantedMarker, MarkerResult>inTurn(
                client,
                request.markers(),
                (marker, result) -> abort(client, marker, error -> result.accept(result(marker, error))),
                all -> exchange.respond(new WriteTxnMarkersApi.Response(all)));
    }

    private void abort(KafkaConnection client, WantedMarker marker, Consumer<KafkaError> result) {
        try {
            client.principal().requireOperator();
        } catch (RejectedException denied) {
            result.accept(KafkaError.CLUSTER_AUTHORIZATION_FAILED);
            return;
        }
        if (marker.transactionResult()) {
            client.warn(
                    "commit marker",
                    "WriteTxnMarkers: commit (expected: abort; only its producer commits a transaction)");
            result.accept(KafkaError.INVALID_REQUEST);
            return;
        }
        find(client, new TransactionRequest.ListIds(true, ""), (error, found) -> {
            ProducerTransaction open = found.values().stream()
                    .flatMap(state -> Stream.ofNullable(state.open()))
                    .map(Open::transaction)
                    .filter(transaction -> transaction.producerId() == marker.producerId())
                    .findAny()
                    .orElse(null);
            if (open == null) {
                result.accept(error); // it has ended, or is an orphan that the coordinator is about to abort
            } else if (open.epoch() != marker.producerEpoch()) {
                result.accept(KafkaError.INVALID_PRODUCER_EPOCH);
            } else {
                transactions.call(
                        client,
                        new TransactionRequest.ForceAbort(open.transactionalId(), open.number()),
                        reply -> result.accept(TransactionReplies.error(client, reply, false)));
            }
        });
    }

    private static MarkerResult result(WantedMarker marker, KafkaError error) {
        return new MarkerResult(
                marker.producerId(),
                marker.topics().stream()
                        .map(topic -> new OffsetCommitApi.TopicResult(
                                topic.name(),
                                topic.partitionIndexes().stream()
                                        .map(partition -> new OffsetCommitApi.PartitionResult(partition, error))
                                        .toList()))
                        .toList());
    }
}
