package io.ternmq.bench.jdbc;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerBuilder;
import com.github.kagkarlsson.scheduler.SchedulerClient;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import java.io.Serializable;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** db-scheduler used as a queue: one row per task, which is picked, locked and deleted. */
final class SchedulerTable implements DatabaseQueue {

    private static final int THREADS = 16;

    private final DataSource source;
    private final AtomicLong number = new AtomicLong();
    private final byte[] padding;
    private final boolean locksAndFetches;
    private LongConsumer handler = sentNanos -> {};
    private final OneTimeTask<Job> task = Tasks.oneTime("bench", Job.class)
            .execute((instance, context) -> handler.accept(instance.getData().sentNanos));
    private @Nullable Scheduler scheduler;
    private final SchedulerClient client;

    static final class Job implements Serializable {
        private static final long serialVersionUID = 1;
        final long sentNanos;
        final byte[] padding;

        Job(long sentNanos, byte[] padding) {
            this.sentNanos = sentNanos;
            this.padding = padding;
        }
    }

    SchedulerTable(DataSource source, boolean isPostgres, int bodyBytes) throws SQLException {
        this.source = source;
        this.padding = new byte[bodyBytes];
        this.locksAndFetches = isPostgres;
        String time = isPostgres ? "timestamp with time zone" : "timestamp(6)";
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("DROP TABLE IF EXISTS scheduled_tasks");
            statement.execute(
                    "CREATE TABLE scheduled_tasks (task_name varchar(100) NOT NULL, task_instance varchar(100)"
                            + " NOT NULL, task_data " + (isPostgres ? "bytea" : "blob") + ", execution_time " + time
                            + " NULL, picked boolean NOT NULL, picked_by varchar(50), last_success " + time
                            + " NULL, last_failure "
                            + time + " NULL, consecutive_failures int, last_heartbeat " + time
                            + " NULL, version bigint NOT NULL, priority smallint, state varchar(100), PRIMARY KEY (task_name, task_instance))");
            statement.execute("CREATE INDEX execution_time_idx ON scheduled_tasks (execution_time)");
        }
        this.client = SchedulerClient.Builder.create(source, task).build();
    }

    @Override
    public void consume(LongConsumer newHandler) {
        handler = newHandler;
        SchedulerBuilder builder =
                Scheduler.create(source, task).threads(THREADS).pollingInterval(Duration.ofMillis(100));
        // db-scheduler supports lock-and-fetch only on some databases.
        Scheduler created =
                (locksAndFetches ? builder.pollUsingLockAndFetch(1.0, 4.0) : builder.pollUsingFetch(1.0, 4.0)).build();
        scheduler = created;
        created.start();
    }

    @Override
    public void send(long sentNanos) {
        client.scheduleIfNotExists(
                task.instance(Long.toString(number.incrementAndGet()), new Job(sentNanos, padding)), Instant.now());
    }

    @Override
    public void close() {
        Scheduler running = scheduler;
        if (running != null) {
            running.stop();
        }
    }
}
