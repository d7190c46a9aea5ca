package io.ternmq.broker.schedule;

import io.ternmq.broker.send.ProduceRequest;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.catalog.Names;
import io.ternmq.shard.command.AppendRule;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The message of one tick.
 *
 * @param tickMs the fire time
 * @param nowMs the creation time
 * @param alongside records the tick as done, atomically with the message
 */
record ScheduledMessage(ScheduleDefinition schedule, String id, long tickMs, long nowMs, AppendRule alongside)
        implements ProduceRequest {
    /** The property that holds the schedule's name. */
    static final String SCHEDULE = "SCHEDULE";
    /** The property that holds the fire time in ISO 8601. */
    static final String SCHEDULED_FOR = "SCHEDULED_FOR";

    private static final int QUEUES_OF_NEW_TOPIC = 8;

    @Override
    public String topic() {
        return schedule.topic();
    }

    @Override
    public int queueId() {
        return ANY_QUEUE;
    }

    @Override
    public int count() {
        return 1;
    }

    @Override
    public long contentBytes() {
        return schedule.body().length;
    }

    @Override
    public String producerGroup() {
        return "";
    }

    @Override
    public String template() {
        return Names.TEMPLATE_TOPIC;
    }

    @Override
    public int templateQueues() {
        return QUEUES_OF_NEW_TOPIC;
    }

    @Override
    public void next(MessageFields message) {
        Map<String, String> properties = new LinkedHashMap<>(schedule.properties());
        properties.put(PropertyNames.UNIQUE_KEY, id);
        properties.put(SCHEDULE, schedule.name());
        properties.put(SCHEDULED_FOR, Instant.ofEpochMilli(tickMs).toString());
        UnsafeBuffer body = new UnsafeBuffer(schedule.body());
        message.bornTimestamp(nowMs).body(body, 0, body.capacity()).properties(MessageProperties.format(properties));
    }
}
