package io.ternmq.broker.schedule;

import io.ternmq.admin.MissedTicks;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.catalog.Names;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The definition of a recurring message.
 *
 * @param missed the misfire policy
 * @param topic the target topic, which is created if it does not exist
 * @param properties the message properties, including keys and tags
 */
@SuppressWarnings("ArrayRecordComponent") // schedules are compared in their text form, not with equals()
public record ScheduleDefinition(
        String name,
        Timing timing,
        MissedTicks missed,
        boolean paused,
        String topic,
        Map<String, String> properties,
        byte[] body) {
    public static final int BODY_BYTES_MAX = 64 * 1024;

    private static final int PROPERTIES_BYTES_MAX = 8 * 1024;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,100}");

    /** Properties that would defer delivery or are set by the broker. */
    private static final List<String> FORBIDDEN_PROPERTIES = List.of(
            PropertyNames.UNIQUE_KEY,
            PropertyNames.DELAY_LEVEL,
            PropertyNames.TIMER_DELIVER_MS,
            PropertyNames.TIMER_DELAY_SECONDS,
            PropertyNames.TIMER_DELAY_MS,
            PropertyNames.TIMER_OUT_MS,
            PropertyNames.TIMER_CANCELLED_KEY,
            PropertyNames.TRANSACTION_PREPARED,
            PropertyNames.REAL_TOPIC,
            PropertyNames.REAL_QUEUE_ID,
            PropertyNames.POP_CHECK);

    /** Copies the properties. Throws {@link RejectedException} if the name or the message is invalid. */
    public ScheduleDefinition {
        properties = Map.copyOf(properties);
        checkName(name);
        checkMessage(topic, properties, body);
    }

    static void checkName(String name) {
        check(NAME.matcher(name).matches(), "name: " + name, "1 to 100 letters, digits, dots, hyphens or underscores");
    }

    private static void checkMessage(String topic, Map<String, String> properties, byte[] body) {
        try {
            Names.checkTopic(topic);
        } catch (IllegalArgumentException invalid) {
            throw new RejectedException(ErrorCode.ILLEGAL, String.valueOf(invalid.getMessage()));
        }
        check(!Names.isWrittenByBroker(topic), "topic: " + topic, "one that applications write to");
        check(body.length <= BODY_BYTES_MAX, "body: " + body.length + " bytes", "at most " + BODY_BYTES_MAX);
        for (String name : FORBIDDEN_PROPERTIES) {
            check(!properties.containsKey(name), "property: " + name, "one that a scheduled message can have");
        }
        int bytes = MessageProperties.format(properties).length;
        check(bytes <= PROPERTIES_BYTES_MAX, "properties: " + bytes + " bytes", "at most " + PROPERTIES_BYTES_MAX);
    }

    private static void check(boolean condition, String what, String expected) {
        if (!condition) {
            throw new RejectedException(ErrorCode.ILLEGAL, what + " (expected: " + expected + ")");
        }
    }

    /** Returns the fire times. Throws if the cron expression is invalid. */
    Ticks ticks() {
        return Ticks.of(timing);
    }

    ScheduleDefinition with(boolean nowPaused) {
        return new ScheduleDefinition(name, timing, missed, nowPaused, topic, properties, body);
    }

    ScheduleDefinition with(Timing otherTiming) {
        return new ScheduleDefinition(name, otherTiming, missed, paused, topic, properties, body);
    }
}
