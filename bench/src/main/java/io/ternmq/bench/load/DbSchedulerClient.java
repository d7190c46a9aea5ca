package io.ternmq.bench.load;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import io.ternmq.bench.measure.Options;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.function.Consumer;
import javax.sql.DataSource;

/** db-scheduler on PostgreSQL, with the polling that its manual advises for throughput, and immediate execution. */
final class DbSchedulerClient implements LoadClient {
    private static final String SCHEMA = """
            CREATE TABLE IF NOT EXISTS scheduled_tasks (
              task_name text, task_instance text, task_data bytea, execution_time timestamptz NOT NULL,
              picked boolean NOT NULL, picked_by text, last_success timestamptz, last_failure timestamptz,
              consecutive_failures int, last_heartbeat timestamptz, version bigint NOT NULL, priority smallint,
              state text, PRIMARY KEY (task_name, task_instance));
            CREATE INDEX IF NOT EXISTS execution_time_idx ON scheduled_tasks (execution_time);
            CREATE INDEX IF NOT EXISTS last_heartbeat_idx ON scheduled_tasks (last_heartbeat)""";

    private final OneTimeTask<byte[]> task;
    private final Scheduler scheduler;
    private volatile Consumer<byte[]> handler = _ -> {};

    DbSchedulerClient(Options options, String name) throws SQLException {
        DataSource pool = DatabasePool.open(options.text("connect", ""));
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(SCHEMA);
        }
        task = Tasks.oneTime(name, byte[].class).execute((job, _) -> handler.accept(job.getData()));
        scheduler = Scheduler.create(pool, task)
                .threads(options.count("consume-threads", LoadConsumer.THREADS))
                .pollUsingLockAndFetch(4.0, 20.0)
                .pollingInterval(Duration.ofMillis(100))
                .enableImmediateExecution()
                .build();
    }

    @Override
    public void send(byte[] body) {
        scheduler.scheduleIfNotExists(task.instance(UUID.randomUUID().toString(), body), Instant.now());
    }

    @Override
    public void sendAsync(byte[] body, SendCompletion done) {
        throw LoadClient.notMeasured("async", "sync");
    }

    @Override
    public LoadConsumer consume(Options options, String topic, String group, Tally tally) {
        handler = tally::onReceived;
        scheduler.start();
        return new LoadConsumer(tally);
    }
}
