package io.ternmq.jdbc.admin;

import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.engine.Engine;
import io.ternmq.jdbc.consume.JdbcConsumers;
import io.ternmq.jdbc.retention.RetentionStatus;
import io.ternmq.jdbc.retention.TopicExpiry;
import io.ternmq.jdbc.schema.SendRoutine;
import io.ternmq.jdbc.send.Appender;
import io.ternmq.jdbc.send.DelayedMessages;
import io.ternmq.jdbc.send.DueMover;
import io.ternmq.jdbc.send.PreparedMessages;
import io.ternmq.jdbc.send.WaitingMessages;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.schedule.ScheduleService;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The engine's components that administration uses.
 *
 * @param session for administration alone, so that a scan delays neither sends nor heartbeats
 * @param health checks the database, and reads the list of problems
 */
public record AdminParts(
        Engine engine,
        Session session,
        Dialect dialect,
        DatabaseClock clock,
        JdbcTopics topics,
        SendRoutine sendRoutine,
        JdbcConsumers consumers,
        Appender appender,
        WaitingMessages waiting,
        PreparedMessages prepared,
        DueMover mover,
        DelayedMessages delayed,
        ScheduleService schedules,
        TopicExpiry expiry,
        RetentionStatus retention,
        Supplier<CompletableFuture<Health>> health,
        ProblemList problems) {}
