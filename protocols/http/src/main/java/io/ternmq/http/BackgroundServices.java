package io.ternmq.http;

import io.ternmq.alert.Alerts;
import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.schedule.ScheduleRequests;
import io.ternmq.broker.schedule.ScheduleService;
import io.ternmq.broker.send.ProduceOptions;
import java.nio.file.Path;

/**
 * The server's background services, which also run when HTTP is disabled.
 *
 * @param management executes admin requests
 * @param schedules sends scheduled messages
 * @param alerts evaluates alert rules and sends notifications
 */
public record BackgroundServices(AdminExecutor management, ScheduleService schedules, Alerts alerts)
        implements AutoCloseable {
    /**
     * Creates the services; they are idle until {@link #start}.
     *
     * @param sendOptions the options for messages that the services send
     * @param name the broker name
     * @param dataDirectory the data directory
     */
    public static BackgroundServices of(Broker broker, ProduceOptions sendOptions, String name, Path dataDirectory) {
        ScheduleService scheduleService = new ScheduleService(broker, sendOptions);
        return new BackgroundServices(
                new AdminExecutor(broker, sendOptions, name),
                scheduleService,
                new Alerts(name, broker, scheduleService, dataDirectory));
    }

    /**
     * Starts the schedules and alert evaluation. In a multi-shard cluster the metadata shard runs them for all shards.
     */
    public void start(Broker broker) {
        broker.genericRequests().register(ScheduleRequests.SUBJECT, new ScheduleRequests(schedules));
        schedules.start();
        management.schedulePeriodic(Alerts.EVERY_MS, alerts::evaluate);
    }

    /** Must be called before the broker is closed. */
    @Override
    public void close() {
        schedules.close();
        management.close();
        alerts.close();
    }
}
