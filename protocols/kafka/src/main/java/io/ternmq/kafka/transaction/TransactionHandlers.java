package io.ternmq.kafka.transaction;

import io.ternmq.admin.NameEscaping;
import io.ternmq.coordinator.GroupError;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.coordinator.transaction.CoordinatedTransactions;
import io.ternmq.coordinator.transaction.TransactionRequest;
import io.ternmq.kafka.api.AddOffsetsToTxnApi;
import io.ternmq.kafka.api.AddPartitionsToTxnApi;
import io.ternmq.kafka.api.EndTxnApi;
import io.ternmq.kafka.api.InitProducerIdApi;
import io.ternmq.kafka.api.TxnOffsetCommitApi;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.group.GroupReplies;
import io.ternmq.kafka.group.OffsetCommits;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.send.ProducerEpoch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Serves the requests with which a producer gets its id and runs transactions. */
final class TransactionHandlers {
    // The first versions with a feature.
    private static final int KNOWS_FENCED = 2;
    private static final int INIT_KNOWS_FENCED = 4;
    private static final int KNOWS_ABORTABLE = 4;
    private static final int TRANSACTION_V2 = 5;

    private static final ProducerEpoch NO_PRODUCER = new ProducerEpoch(-1, -1);

    private final CoordinatedTransactions transactions;
    private final KafkaTopics topics;

    TransactionHandlers(CoordinatedTransactions transactions, KafkaTopics topics) {
        this.transactions = transactions;
        this.topics = topics;
    }

    /** @param absent stands in for the result after an error */
    private <T, R> void call(
            KafkaExchange<R> exchange,
            int knowsFencedSince,
            TransactionRequest<T> request,
            T absent,
            BiFunction<KafkaError, T, R> response) {
        KafkaConnection client = exchange.connection();
        transactions.call(
                client,
                request,
                reply -> client.guard(() -> exchange.respond(response.apply(
                        TransactionReplies.error(client, reply, exchange.version() >= knowsFencedSince),
                        Objects.requireNonNullElse(reply.value(), absent)))));
    }

    void init(InitProducerIdApi.Request request, KafkaExchange<InitProducerIdApi.Response> exchange) {
        String id = request.transactionalId();
        var own = new ProducerEpoch(request.producerId(), request.producerEpoch());
        if (id == null) {
            exchange.respond(
                    initialized(KafkaError.NONE, new ProducerEpoch(CoordinatedTransactions.newProducerId(), 0)));
        } else if ((own.id() == NO_PRODUCER.id()) != (own.epoch() == NO_PRODUCER.epoch())) {
            exchange.respond(initialized(KafkaError.INVALID_REQUEST, NO_PRODUCER));
        } else {
            var init = new TransactionRequest.InitProducer(
                    id, own.equals(NO_PRODUCER) ? null : own, request.transactionTimeoutMs());
            call(exchange, INIT_KNOWS_FENCED, init, NO_PRODUCER, TransactionHandlers::initialized);
        }
    }

    private static InitProducerIdApi.Response initialized(KafkaError error, ProducerEpoch producer) {
        return new InitProducerIdApi.Response(0, error, producer.id(), (short) producer.epoch());
    }

    /** Adds all partitions or none. */
    void addPartitions(AddPartitionsToTxnApi.Request request, KafkaExchange<AddPartitionsToTxnApi.Response> exchange) {
        String id = request.v3AndBelowTransactionalId();
        Principal principal = exchange.connection().principal();
        boolean mayUseId = principal.mayUseTransactionalId(id);
        Map<String, Set<Integer>> partitions = new HashMap<>();
        Set<Integer> shards = new HashSet<>();
        List<KafkaError> errors = new ArrayList<>();
        for (AddPartitionsToTxnApi.WantedTopic wanted : request.v3AndBelowTopics()) {
            TopicPartitions topic = topics.find(wanted.name());
            boolean maySend = principal.maySend(NameEscaping.escape(wanted.name()));
            for (int partition : wanted.partitions()) {
                if (!mayUseId || !maySend) {
                    errors.add(
                            mayUseId
                                    ? KafkaError.TOPIC_AUTHORIZATION_FAILED
                                    : KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
                } else if (topic == null || !topic.has(partition)) {
                    errors.add(KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
                } else {
                    errors.add(KafkaError.OPERATION_NOT_ATTEMPTED);
                    partitions
                            .computeIfAbsent(topic.name(), name -> new HashSet<>())
                            .add(partition);
                    shards.add(topic.shard(partition));
                }
            }
        }
        if (errors.stream().allMatch(error -> error == KafkaError.OPERATION_NOT_ATTEMPTED)) {
            var producer = new ProducerEpoch(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch());
            call(
                    exchange,
                    KNOWS_FENCED,
                    new TransactionRequest.AddPartitions(id, producer, partitions, shards),
                    false,
                    (error, isAdded) -> added(request, () -> error));
        } else {
            exchange.respond(added(request, errors.iterator()::next));
        }
    }

    private static AddPartitionsToTxnApi.Response added(
            AddPartitionsToTxnApi.Request request, Supplier<KafkaError> errors) {
        return new AddPartitionsToTxnApi.Response(
                0,
                request.v3AndBelowTopics().stream()
                        .map(topic -> new AddPartitionsToTxnApi.TopicResult(
                                topic.name(),
                                topic.partitions().stream()
                                        .map(partition ->
                                                new AddPartitionsToTxnApi.PartitionResult(partition, errors.get()))
                                        .toList()))
                        .toList());
    }

    /** Only begins the transaction, because the shards of the offsets are not known yet. */
    void addGroup(AddOffsetsToTxnApi.Request request, KafkaExchange<AddOffsetsToTxnApi.Response> exchange) {
        Principal principal = exchange.connection().principal();
        if (principal.mayUseTransactionalId(request.transactionalId())
                && !principal.mayReceive(NameEscaping.escapeGroup(request.groupId()))) {
            exchange.respond(new AddOffsetsToTxnApi.Response(0, KafkaError.GROUP_AUTHORIZATION_FAILED));
            return;
        }
        var producer = new ProducerEpoch(request.producerId(), request.producerEpoch());
        call(
                exchange,
                KNOWS_FENCED,
                new TransactionRequest.AddPartitions(request.transactionalId(), producer, Map.of(), Set.of()),
                false,
                (error, isAdded) -> new AddOffsetsToTxnApi.Response(0, error));
    }

    void commitOffsets(TxnOffsetCommitApi.Request request, KafkaExchange<TxnOffsetCommitApi.Response> exchange) {
        var add = new TransactionRequest.AddOffsets(
                request.transactionalId(),
                new ProducerEpoch(request.producerId(), request.producerEpoch()),
                exchange.version() >= TRANSACTION_V2,
                NameEscaping.escapeGroup(request.groupId()),
                new MemberRef(request.memberId(), request.groupInstanceId()),
                request.generationIdOrMemberEpoch(),
                OffsetCommits.offsets(request.topics()));
        call(exchange, Api.NEVER, add, List.of(), (error, outcomes) -> {
            Iterator<GroupError> each = outcomes.iterator();
            return committed(request, () -> switch (error) {
                case NONE -> GroupReplies.error(each.next());
                case POLICY_VIOLATION -> KafkaError.INVALID_COMMIT_OFFSET_SIZE;
                case CONCURRENT_TRANSACTIONS -> add.mayBegin() ? error : KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
                case INVALID_TXN_STATE ->
                    exchange.version() >= KNOWS_ABORTABLE ? KafkaError.TRANSACTION_ABORTABLE : error;
                default -> error;
            });
        });
    }

    private static TxnOffsetCommitApi.Response committed(
            TxnOffsetCommitApi.Request request, Supplier<KafkaError> errors) {
        return new TxnOffsetCommitApi.Response(0, OffsetCommits.results(request.topics(), errors));
    }

    void end(EndTxnApi.Request request, KafkaExchange<EndTxnApi.Response> exchange) {
        var decide = new TransactionRequest.DecideTransaction(
                request.transactionalId(),
                new ProducerEpoch(request.producerId(), request.producerEpoch()),
                request.committed(),
                exchange.version() >= TRANSACTION_V2);
        call(
                exchange,
                KNOWS_FENCED,
                decide,
                NO_PRODUCER,
                (error, next) -> new EndTxnApi.Response(0, error, next.id(), (short) next.epoch()));
    }
}
