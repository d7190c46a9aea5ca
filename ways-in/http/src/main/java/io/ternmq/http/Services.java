package io.ternmq.http;

import io.ternmq.alert.Alerts;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.manage.Management;
import io.ternmq.broker.schedule.ScheduleRequests;
import io.ternmq.broker.schedule.Schedules;
import io.ternmq.broker.send.SendTerms;
import java.nio.file.Path;

/**
 * The server's background services, which also run when HTTP is disabled.
 *
 * @param management executes admin requests
 * @param schedules sends scheduled messages
 * @param alerts evaluates alert rules and sends notifications
 */
public record Services(Management management, Schedules schedules, Alerts alerts) implements AutoCloseable {
    /**
     * Creates the services; they are idle until {@link #start}.
     *
     * @param terms the options for messages that the services send
     * @param name the broker name
     * @param folder the data directory
     */
    public static Services of(Broker broker, SendTerms terms, String name, Path folder) {
        Schedules schedules = new Schedules(broker, terms);
        return new Services(
                new Management(broker, terms, name), schedules, new Alerts(name, broker, schedules, folder));
    }

    /**
     * Starts the schedules and alert evaluation. In a multi-shard cluster the metadata shard runs them for all shards.
     */
    public void start(Broker broker) {
        broker.textRequests().sign(ScheduleRequests.SUBJECT, new ScheduleRequests(schedules));
        schedules.start();
        management.every(Alerts.EVERY_MS, alerts::look);
    }

    /** Must be called before the broker is closed. */
    @Override
    public void close() {
        schedules.close();
        management.close();
        alerts.close();
    }
}
