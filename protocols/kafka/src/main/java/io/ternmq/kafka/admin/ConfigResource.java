package io.ternmq.kafka.admin;

import io.ternmq.admin.ServerAdmin;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.node.admin.AdminCaller;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A kind of resource whose settings Kafka's clients describe and alter. Called on admin threads. The methods check the
 * caller's rights, and throw {@link AdminRejection} or {@link io.ternmq.admin.AdminException}.
 */
interface ConfigResource {
    /** Returns the resource type in Kafka's protocol. */
    byte type();

    /**
     * Returns the names of the resources whose settings the caller may describe.
     *
     * @param client only for what does not change, because this is not its thread
     */
    Stream<String> names(AdminCaller caller, KafkaConnection client);

    List<Entry> describe(ServerAdmin admin, AdminCaller caller, String name);

    /**
     * Changes the settings, or only checks that this is possible.
     *
     * @param edit turns the values that were set on the resource into those that it should have
     * @return the settings that have no effect, with the reasons
     */
    List<String> alter(
            ServerAdmin admin,
            AdminCaller caller,
            String name,
            UnaryOperator<Map<String, String>> edit,
            boolean validateOnly);

    /** Where a value comes from, with its number in Kafka's protocol. */
    enum Source {
        TOPIC(1),
        STATIC_BROKER(4),
        DEFAULT(5),
        GROUP(8);

        final byte code;

        Source(int code) {
            this.code = (byte) code;
        }
    }

    record Entry(String name, String value, Source source, boolean isReadOnly) {}
}
