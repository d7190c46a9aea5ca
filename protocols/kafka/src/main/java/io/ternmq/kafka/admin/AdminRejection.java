package io.ternmq.kafka.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.kafka.codec.KafkaError;

/** Rejects one part of an admin request with Kafka's error. An expected result, so it has no stack trace. */
public final class AdminRejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Messages quote the client's input, and must fit a string of the protocol. */
    private static final int MESSAGE_CHARS_MAX = 1_000;

    private final KafkaError error;

    public AdminRejection(KafkaError error, String message) {
        super(
                message.length() > MESSAGE_CHARS_MAX ? message.substring(0, MESSAGE_CHARS_MAX) + "..." : message,
                null,
                false,
                false);
        this.error = error;
    }

    /** Converts the rejection of an operation on a topic. */
    static AdminRejection of(AdminException rejection, KafkaError ifInvalid) {
        KafkaError error = switch (rejection.kind()) {
            case INVALID -> rejection.code().equals("unsupported") ? KafkaError.UNSUPPORTED_VERSION : ifInvalid;
            case FORBIDDEN -> KafkaError.TOPIC_AUTHORIZATION_FAILED;
            case NOT_FOUND -> KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
            case READ_ONLY ->
                rejection.code().equals(AdminException.OVER_QUOTA)
                        ? KafkaError.POLICY_VIOLATION
                        : KafkaError.KAFKA_STORAGE_ERROR;
            case BUSY, UNAVAILABLE -> KafkaError.REQUEST_TIMED_OUT;
        };
        return new AdminRejection(error, NameEscaping.unescape(rejection.detail()));
    }

    /** Runs a rule that throws {@link IllegalArgumentException} for invalid input. */
    static void check(KafkaError ifInvalid, Runnable rule) {
        try {
            rule.run();
        } catch (IllegalArgumentException invalid) {
            throw new AdminRejection(ifInvalid, String.valueOf(invalid.getMessage()));
        }
    }

    static AdminRejection invalidConfig(String name, String value, String expected) {
        return new AdminRejection(KafkaError.INVALID_CONFIG, name + ": " + value + " (expected: " + expected + ")");
    }

    public KafkaError error() {
        return error;
    }
}
