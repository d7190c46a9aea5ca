package io.ternmq.spring.observation;

import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;

/** The observation tags, named after OpenTelemetry's messaging conventions. */
final class Tags {

    /** High cardinality, so used only for traces. */
    static final String MESSAGE_ID = "messaging.message.id";

    static final String BATCH_COUNT = "messaging.batch.message_count";

    static final String ERROR_TYPE = "error.type";

    // Added as high cardinality, because they would only repeat the operation's name in metrics.
    static final KeyValue SEND_TYPE = KeyValue.of("messaging.operation.type", "send");
    static final KeyValue PROCESS_TYPE = KeyValue.of("messaging.operation.type", "process");

    private static final KeyValue SYSTEM = KeyValue.of("messaging.system", "ternmq");

    private Tags() {}

    static KeyValues of(String operation, String topic) {
        return KeyValues.of(
                SYSTEM,
                KeyValue.of("messaging.operation.name", operation),
                KeyValue.of("messaging.destination.name", topic));
    }

    static KeyValue group(String group) {
        return KeyValue.of("messaging.consumer.group.name", group);
    }
}
