package io.ternmq.admin;

import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/** The open transactions of Kafka's producers. Each holds back the readers of its partitions. */
public interface KafkaTransactionAdmin {
    /** The most partitions that are listed for one transaction. */
    int PARTITIONS_MAX = 100;

    /**
     * Returns the open transactions, oldest first, without the ids and topics that the caller may not see.
     *
     * @param topic leaves out all other topics, and the transactions without this one; empty for all
     */
    @Requires(Role.APPLICATION)
    List<KafkaTransaction> list(@Name String topic, int countMax);

    /**
     * Aborts a transaction and fences its producer. Throws if its commit has been decided.
     *
     * @param number as listed, so that a later transaction is not aborted in its place
     */
    @Audited(
            value = "transaction abort",
            parameters = {"subject", "number"})
    void abort(String transactionalId, long number);

    /** A decided transaction stays open until each of its shards has stored the outcome. */
    enum TransactionState {
        ONGOING,
        COMMITTING,
        ABORTING
    }

    /** @param partitionNumber across all shards */
    record HeldPartition(@Name String topic, int partitionNumber) {}

    /**
     * @param number rises with each transaction of the transactional id
     * @param producerId in decimal digits, because many JSON parsers round numbers of this size
     * @param partitions the first {@link #PARTITIONS_MAX} of {@code partitionCount}
     */
    record KafkaTransaction(
            String transactionalId,
            long number,
            String producerId,
            int producerEpoch,
            TransactionState state,
            Instant startedAt,
            long ageSeconds,
            long timeoutMs,
            List<HeldPartition> partitions,
            int partitionCount) {
        private static final int SUMMARY_PARTITIONS_MAX = 5;

        /** Returns the id without the control characters that a client may have put in it. */
        public String printableId() {
            return transactionalId.replaceAll("\\p{Cc}", "?");
        }

        /** Returns a text such as {@code orders-0, orders-1 (+3)}. */
        public String partitionSummary() {
            int omitted = partitionCount - SUMMARY_PARTITIONS_MAX;
            return partitions.stream()
                    .limit(SUMMARY_PARTITIONS_MAX)
                    .map(partition -> partition.topic() + "-" + partition.partitionNumber())
                    .collect(Collectors.joining(", ", "", omitted > 0 ? " (+" + omitted + ")" : ""));
        }
    }
}
