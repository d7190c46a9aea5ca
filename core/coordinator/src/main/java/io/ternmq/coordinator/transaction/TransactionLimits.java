package io.ternmq.coordinator.transaction;

import io.ternmq.admin.problem.LimitKind;

/**
 * The limits of Kafka's transactions.
 *
 * @param timeoutMsMax the longest transaction timeout that a producer may ask for
 * @param idRetentionMs how long an unused transactional id is kept
 */
public record TransactionLimits(long timeoutMsMax, long idRetentionMs) {

    /** Includes the transactions that are decided, but have not ended in every shard. */
    public static final int OPEN_MAX = LimitKind.KAFKA_OPEN_TRANSACTIONS.max();

    static final int ID_CHARS_MAX = 512;
    static final int PARTITIONS_MAX = LimitKind.KAFKA_TRANSACTION_PARTITIONS.max();

    static void requireId(String id) {
        if (id.isEmpty() || id.length() > ID_CHARS_MAX) {
            throw new TransactionRejection(
                    TransactionError.INVALID_REQUEST,
                    "transactional id: " + id.length() + " characters (expected: 1.." + ID_CHARS_MAX + ")");
        }
    }

    void requireTimeout(int timeoutMs) {
        if (timeoutMs <= 0 || timeoutMs > timeoutMsMax) {
            throw new TransactionRejection(
                    TransactionError.INVALID_TRANSACTION_TIMEOUT,
                    "transaction.timeout.ms: " + timeoutMs + " (expected: 1.." + timeoutMsMax
                            + ", the server's kafka.transaction-timeout-max)");
        }
    }

    static void requireAtMost(LimitKind limit, TransactionError error, String what, long count, long countMax) {
        if (count > countMax) {
            throw new TransactionRejection(error, what + ": " + count + " (expected: at most " + countMax + ")", limit);
        }
    }
}
