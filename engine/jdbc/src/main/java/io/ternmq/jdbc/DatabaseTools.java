package io.ternmq.jdbc;

import io.ternmq.TernMQ;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.jdbc.outbox.OutboxTables;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.Address;
import io.ternmq.spi.OpenOptions;
import java.time.Duration;
import java.util.Map;

/**
 * A database queue opened for the command line. It never applies retention, because it does not know the applications'
 * retention time. Thread-safe.
 */
public final class DatabaseTools implements AutoCloseable {
    private final JdbcEngine engine;
    private final TernMQ queue;

    private DatabaseTools(JdbcEngine engine) {
        this.engine = engine;
        engine.schedules().leaveToOthers();
        this.queue = EngineMQ.of(engine, OpenOptions.NONE);
    }

    /**
     * Opens a queue, which the caller must close.
     *
     * @param settings as for {@link io.ternmq.TernMQBuilder#set}
     * @throws io.ternmq.TernMQException if the queue cannot be opened
     */
    public static DatabaseTools open(String url, Map<String, String> settings) {
        return new DatabaseTools(JdbcProvider.engine(
                Address.parse(url),
                OpenOptions.NONE,
                JdbcSettings.of(settings).as(JdbcSettings.Role.TOOL),
                database -> {}));
    }

    /** Like {@link #open}, for the tables of an outbox. It leaves their due messages to the outbox's relay. */
    public static DatabaseTools openOutbox(String url, Map<String, String> settings) {
        JdbcSettings parsed =
                JdbcSettings.of(settings).as(JdbcSettings.Role.TOOL).withoutMoving();
        return new DatabaseTools(JdbcProvider.engine(Address.parse(url), OpenOptions.NONE, parsed, database -> {}));
    }

    /** Returns the content of tables that were opened by {@link #openOutbox}. */
    public OutboxTables outbox() {
        return new OutboxTables(engine.outboxParts(), queue.admin());
    }

    /** Returns the engine, which is closed with this object. */
    public JdbcEngine engine() {
        return engine;
    }

    /** Returns the application API, which is closed with this object. */
    public TernMQ queue() {
        return queue;
    }

    /** @param timeout how long to wait for each statement */
    public ServerAdmin admin(Duration timeout) {
        return engine.serverAdmin(timeout);
    }

    @Override
    public void close() {
        queue.close();
    }
}
