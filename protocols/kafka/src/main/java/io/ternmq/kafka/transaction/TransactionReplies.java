package io.ternmq.kafka.transaction;

import io.ternmq.coordinator.transaction.TransactionReply;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;

/** Translates the transaction coordinator's replies. */
public final class TransactionReplies {
    private TransactionReplies() {}

    /**
     * Returns the reply's error, and logs its explanation, which most responses cannot carry.
     *
     * @param knowsFenced whether the request's version has the error PRODUCER_FENCED
     */
    public static KafkaError error(KafkaConnection client, TransactionReply<?> reply, boolean knowsFenced) {
        KafkaError error = KafkaError.valueOf(reply.error().name());
        if (error != KafkaError.NONE && error != KafkaError.CONCURRENT_TRANSACTIONS) {
            client.warn(error.name(), "a transaction request failed: " + reply.detail());
        }
        return error == KafkaError.PRODUCER_FENCED && !knowsFenced ? KafkaError.INVALID_PRODUCER_EPOCH : error;
    }
}
