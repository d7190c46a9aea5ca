package io.ternmq.kafka.transaction;

import io.ternmq.coordinator.transaction.CoordinatedTransactions;
import io.ternmq.kafka.api.AddOffsetsToTxnApi;
import io.ternmq.kafka.api.AddPartitionsToTxnApi;
import io.ternmq.kafka.api.DescribeProducersApi;
import io.ternmq.kafka.api.DescribeTransactionsApi;
import io.ternmq.kafka.api.EndTxnApi;
import io.ternmq.kafka.api.InitProducerIdApi;
import io.ternmq.kafka.api.ListTransactionsApi;
import io.ternmq.kafka.api.TxnOffsetCommitApi;
import io.ternmq.kafka.api.WriteTxnMarkersApi;
import io.ternmq.kafka.connection.ApiTable;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.node.messaging.Messaging;

/** Connects the APIs of producer ids and transactions to their handlers. */
public final class TransactionApis {
    private TransactionApis() {}

    public static void addTo(ApiTable table, Messaging messaging, KafkaTopics topics, KafkaBrokers brokers) {
        var transactions = new CoordinatedTransactions(messaging);
        var producers = new TransactionHandlers(transactions, topics);
        var administration = new TransactionAdminHandlers(transactions, brokers, messaging.node()::timeMs);
        table.addFeature("transaction.version", 2);
        table.add(InitProducerIdApi.API, producers::init);
        table.add(AddPartitionsToTxnApi.API, producers::addPartitions);
        table.add(AddOffsetsToTxnApi.API, producers::addGroup);
        table.add(TxnOffsetCommitApi.API, producers::commitOffsets);
        table.add(EndTxnApi.API, producers::end);
        table.add(ListTransactionsApi.API, administration::list);
        table.add(DescribeTransactionsApi.API, administration::describe);
        table.add(WriteTxnMarkersApi.API, administration::abort);
        table.add(DescribeProducersApi.API, new DescribeProducersHandler(transactions, topics));
    }
}
