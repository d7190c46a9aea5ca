package io.ternmq.bench.compare;

import io.ternmq.bench.measure.ProcessGroup;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** A queue whose messages are sent, handled and acknowledged one by one. Results are labelled with its name. */
enum WorkQueue {
    TERNMQ("ternmq", "tern"),
    RABBITMQ("rabbitmq", "rabbitmq"),
    NATS_FSYNC("nats-fsync", "nats"),
    NATS("nats", "nats"),
    TERNMQ_IN_POSTGRESQL("ternmq", "tern"),
    DB_SCHEDULER("db-scheduler", "db-scheduler"),
    JOBRUNR("jobrunr", "jobrunr");

    /** As in {@code --servers}. */
    final String product;

    /** As in the load generator's {@code --client}. */
    final String client;

    WorkQueue(String product, String client) {
        this.product = product;
        this.client = client;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean isInDatabase() {
        return this == TERNMQ_IN_POSTGRESQL || this == DB_SCHEDULER || this == JOBRUNR;
    }

    Server start(Path tern, Path work) throws IOException, InterruptedException {
        return switch (this) {
            case TERNMQ -> new TernMq(tern, work).start(Flush.SYNC);
            case RABBITMQ -> new RabbitMq(work).start();
            case NATS_FSYNC -> new Nats(work).start(Flush.SYNC);
            case NATS -> new Nats(work).start(Flush.ASYNC);
            case TERNMQ_IN_POSTGRESQL, DB_SCHEDULER, JOBRUNR ->
                new Database(System.currentTimeMillis(), DatabaseServer.durable(DatabaseKind.POSTGRESQL));
        };
    }

    /** Returns the load generator's {@code --connect} for the server that {@link #start} has returned. */
    String address(Server server) {
        if (server instanceof Database database) {
            return database.server.url();
        }
        return "127.0.0.1:" + (this == TERNMQ ? Ports.BROKER : this == RABBITMQ ? RabbitMq.PORT : Nats.PORT);
    }

    private record Database(long startMs, DatabaseServer server) implements Server {
        /** Returns none, because PostgreSQL starts a process for each connection. */
        @Override
        public ProcessGroup processes() {
            return new ProcessGroup(List.of());
        }

        @Override
        public void kill() {
            server.close();
        }

        @Override
        public void close() {
            server.close();
        }
    }
}
