package io.ternmq.spring.boot;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties shared by all queues of the application.
 *
 * @param connections Additional connections, by name. Their TernMQ and TernTemplate beans have the name as their
 *     qualifier.
 * @param consumer Defaults for listeners.
 * @param observation Observation settings.
 * @param health Thresholds of the health indicator.
 * @param metrics Settings of queue and listener metrics.
 * @param definitions Topics, groups and schedules that the application declares.
 */
@ConfigurationProperties("ternmq")
public record TernMQProperties(
        @DefaultValue Map<String, ConnectionProperties> connections,
        @DefaultValue Consumer consumer,
        @DefaultValue Observation observation,
        @DefaultValue Health health,
        @DefaultValue Metrics metrics,
        @DefaultValue Declared definitions) {

    /**
     * Creates the properties.
     *
     * @param connections additional connections, by name
     * @param consumer defaults for listeners
     * @param observation observation settings
     * @param health thresholds of the health indicator
     * @param metrics settings of metrics
     * @param definitions what the application declares
     */
    @ConstructorBinding
    public TernMQProperties {}

    /**
     * Creates the properties, with the defaults for definitions.
     *
     * @param connections additional connections, by name
     * @param consumer defaults for listeners
     * @param observation observation settings
     * @param health thresholds of the health indicator
     * @param metrics settings of metrics
     */
    public TernMQProperties(
            Map<String, ConnectionProperties> connections,
            Consumer consumer,
            Observation observation,
            Health health,
            Metrics metrics) {
        this(connections, consumer, observation, health, metrics, new Declared(true, null, List.of()));
    }

    /**
     * Topics, groups and schedules that the application declares.
     *
     * @param enabled Whether a start applies the Definitions beans and files.
     * @param owner Owner of the entries, unless they name one. By default the application's name.
     * @param locations Files in the format of 'tern apply'. By default classpath:ternmq-definitions.yaml, if it exists.
     */
    public record Declared(
            @DefaultValue("true") boolean enabled,
            @Nullable String owner,
            @DefaultValue List<String> locations) {}

    /**
     * Defaults for listeners.
     *
     * @param group Default consumer group. By default the application's name.
     * @param autoStartup Whether listeners start with the application.
     * @param concurrency Number of concurrent calls per listener and topic, 1 to 100,000. By default 16.
     * @param lane Canary lane that listeners join.
     * @param closeTimeout How long a stopping listener waits for running calls.
     * @param retry Retry policy for failed messages.
     */
    public record Consumer(
            @Nullable String group,
            @DefaultValue("true") boolean autoStartup,
            @Nullable Integer concurrency,
            @Nullable String lane,
            @DefaultValue("25s") Duration closeTimeout,
            @DefaultValue Retry retry) {}

    /**
     * Retry policy for failed messages.
     *
     * @param attempts Total number of attempts before a message is dead-lettered. By default the group's limit.
     * @param delay Delay before the second attempt. By default 10s, then 30s, increasing up to 2h.
     * @param multiplier Factor by which each delay exceeds the previous one.
     * @param maxDelay Maximum delay.
     */
    public record Retry(
            @Nullable Integer attempts,
            @Nullable Duration delay,
            @DefaultValue("1") double multiplier,
            @Nullable Duration maxDelay) {}

    /**
     * Observation settings.
     *
     * @param enabled Whether sends and listeners produce metrics and traces, and messages carry the trace context.
     */
    public record Observation(@DefaultValue("true") boolean enabled) {}

    /**
     * Thresholds of the health indicator.
     *
     * @param lagMessages Maximum lag of a listener's group, in messages. Unlimited by default.
     * @param lagAge Maximum age of the oldest unconsumed message of a listener's group. Unlimited by default.
     */
    public record Health(
            @Nullable Long lagMessages, @Nullable Duration lagAge) {}

    /**
     * Settings of queue and listener metrics.
     *
     * @param enabled Whether to measure queue availability and listener lag.
     * @param interval Polling interval.
     */
    public record Metrics(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("15s") Duration interval) {}
}
