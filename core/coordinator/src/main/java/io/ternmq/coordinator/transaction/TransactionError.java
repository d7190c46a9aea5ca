package io.ternmq.coordinator.transaction;

/** The outcomes of requests to the transaction coordinator. They have the names and meanings of Kafka's error codes. */
public enum TransactionError {
    NONE,
    COORDINATOR_NOT_AVAILABLE,
    CONCURRENT_TRANSACTIONS,
    INVALID_REQUEST,
    INVALID_REGULAR_EXPRESSION,
    INVALID_TRANSACTION_TIMEOUT,
    INVALID_PRODUCER_ID_MAPPING,
    INVALID_TXN_STATE,
    PRODUCER_FENCED,
    POLICY_VIOLATION,
    TRANSACTIONAL_ID_NOT_FOUND,
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED
}
