package io.ternmq.kafka.codec;

import io.ternmq.protocol.request.ErrorCode;
import java.util.Arrays;

/** The error codes of Kafka's protocol that TernMQ responds with. */
public enum KafkaError {
    UNKNOWN_SERVER_ERROR(-1),
    NONE(0),
    OFFSET_OUT_OF_RANGE(1),
    CORRUPT_MESSAGE(2),
    UNKNOWN_TOPIC_OR_PARTITION(3),
    LEADER_NOT_AVAILABLE(5),
    NOT_LEADER_OR_FOLLOWER(6),
    REQUEST_TIMED_OUT(7),
    BROKER_NOT_AVAILABLE(8),
    MESSAGE_TOO_LARGE(10),
    OFFSET_METADATA_TOO_LARGE(12),
    COORDINATOR_LOAD_IN_PROGRESS(14),
    COORDINATOR_NOT_AVAILABLE(15),
    NOT_COORDINATOR(16),
    INVALID_TOPIC_EXCEPTION(17),
    NOT_ENOUGH_REPLICAS(19),
    INVALID_REQUIRED_ACKS(21),
    ILLEGAL_GENERATION(22),
    INCONSISTENT_GROUP_PROTOCOL(23),
    INVALID_GROUP_ID(24),
    UNKNOWN_MEMBER_ID(25),
    INVALID_SESSION_TIMEOUT(26),
    REBALANCE_IN_PROGRESS(27),
    INVALID_COMMIT_OFFSET_SIZE(28),
    TOPIC_AUTHORIZATION_FAILED(29),
    GROUP_AUTHORIZATION_FAILED(30),
    CLUSTER_AUTHORIZATION_FAILED(31),
    INVALID_TIMESTAMP(32),
    UNSUPPORTED_SASL_MECHANISM(33),
    ILLEGAL_SASL_STATE(34),
    UNSUPPORTED_VERSION(35),
    TOPIC_ALREADY_EXISTS(36),
    INVALID_PARTITIONS(37),
    INVALID_REPLICATION_FACTOR(38),
    INVALID_REPLICA_ASSIGNMENT(39),
    INVALID_CONFIG(40),
    NOT_CONTROLLER(41),
    INVALID_REQUEST(42),
    UNSUPPORTED_FOR_MESSAGE_FORMAT(43),
    POLICY_VIOLATION(44),
    OUT_OF_ORDER_SEQUENCE_NUMBER(45),
    INVALID_PRODUCER_EPOCH(47),
    INVALID_TXN_STATE(48),
    INVALID_PRODUCER_ID_MAPPING(49),
    INVALID_TRANSACTION_TIMEOUT(50),
    CONCURRENT_TRANSACTIONS(51),
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED(53),
    SECURITY_DISABLED(54),
    OPERATION_NOT_ATTEMPTED(55),
    KAFKA_STORAGE_ERROR(56),
    SASL_AUTHENTICATION_FAILED(58),
    UNKNOWN_PRODUCER_ID(59),
    NON_EMPTY_GROUP(68),
    GROUP_ID_NOT_FOUND(69),
    FETCH_SESSION_ID_NOT_FOUND(70),
    INVALID_FETCH_SESSION_EPOCH(71),
    FENCED_LEADER_EPOCH(74),
    UNKNOWN_LEADER_EPOCH(75),
    UNSUPPORTED_COMPRESSION_TYPE(76),
    MEMBER_ID_REQUIRED(79),
    GROUP_MAX_SIZE_REACHED(81),
    FENCED_INSTANCE_ID(82),
    NO_REASSIGNMENT_IN_PROGRESS(85),
    GROUP_SUBSCRIBED_TO_TOPIC(86),
    INVALID_RECORD(87),
    UNSTABLE_OFFSET_COMMIT(88),
    PRODUCER_FENCED(90),
    RESOURCE_NOT_FOUND(91),
    DUPLICATE_RESOURCE(92),
    UNACCEPTABLE_CREDENTIAL(93),
    UNKNOWN_TOPIC_ID(100),
    TRANSACTIONAL_ID_NOT_FOUND(105),
    FETCH_SESSION_TOPIC_ID_ERROR(106),
    FENCED_MEMBER_EPOCH(110),
    UNRELEASED_INSTANCE_ID(111),
    UNSUPPORTED_ASSIGNOR(112),
    STALE_MEMBER_EPOCH(113),
    MISMATCHED_ENDPOINT_TYPE(114),
    TRANSACTION_ABORTABLE(120),
    INVALID_RECORD_STATE(121),
    SHARE_SESSION_NOT_FOUND(122),
    INVALID_SHARE_SESSION_EPOCH(123),
    INVALID_REGULAR_EXPRESSION(128),
    SHARE_SESSION_LIMIT_REACHED(133);

    private final short code;

    KafkaError(int code) {
        this.code = (short) code;
    }

    public short code() {
        return code;
    }

    public static KafkaError of(short code) {
        return Arrays.stream(values())
                .filter(error -> error.code == code)
                .findFirst()
                .orElseThrow(() -> new MalformedRequestException("error code", code, "a known one"));
    }

    /** Like {@link #ofPartition}, for reads. A shard rejects a partition as invalid until it has learned of it. */
    public static KafkaError ofRead(ErrorCode code) {
        return code == ErrorCode.ILLEGAL ? UNKNOWN_TOPIC_OR_PARTITION : ofPartition(code);
    }

    /** Returns the error of a request that concerns a topic or a partition. Clients retry the transient ones. */
    public static KafkaError ofPartition(ErrorCode code) {
        return switch (code) {
            case UNKNOWN_TOPIC -> UNKNOWN_TOPIC_OR_PARTITION;
            case UNKNOWN_GROUP -> GROUP_ID_NOT_FOUND;
            case UNKNOWN_MESSAGE, UNKNOWN_TRANSACTION, UNKNOWN_NAME, DECIDED_OTHERWISE, NOT_RECALLABLE ->
                INVALID_REQUEST;
            case ILLEGAL, BAD_MESSAGE, WRONG_KIND, KEY_MISSING -> INVALID_RECORD;
            case OUT_OF_SEQUENCE -> OUT_OF_ORDER_SEQUENCE_NUMBER;
            case UNKNOWN_PRODUCER -> UNKNOWN_PRODUCER_ID;
            case NO_TRANSACTION -> INVALID_TXN_STATE;
            case STALE_EPOCH -> INVALID_PRODUCER_EPOCH;
            case TOO_LARGE -> MESSAGE_TOO_LARGE;
            case NOT_PERMITTED, UNAUTHENTICATED -> TOPIC_AUTHORIZATION_FAILED;
            case DISK_FULL, READ_ONLY -> KAFKA_STORAGE_ERROR;
            case OVER_QUOTA -> POLICY_VIOLATION;
            case OUTCOME_UNKNOWN -> REQUEST_TIMED_OUT;
            case BUSY, STALE_ROUTE, FAILED, STOPPED -> NOT_LEADER_OR_FOLLOWER;
        };
    }

    /** Compares the epoch in a client's metadata with the partition's. Either is negative if there is none. */
    public static KafkaError ofEpoch(int clientEpoch, int epoch) {
        if (clientEpoch < 0 || epoch < 0 || clientEpoch == epoch) {
            return NONE;
        }
        return clientEpoch < epoch ? FENCED_LEADER_EPOCH : UNKNOWN_LEADER_EPOCH;
    }
}
