package io.ternmq.bench.matrix;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.TransactionChecker;
import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import io.ternmq.bench.mqtt.SessionClient;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.spring.TernTemplate;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the cells of one column against servers on their usual ports, and prints a line for each step and size. The row
 * {@code plain} always runs, because the others are compared with it.
 */
public final class MatrixLoad {
    public static final int GROWTH = 10;
    private static final long ROUND_SECONDS_MAX = 60;
    private static final long HOUR_MS = 3_600_000;
    private static final int MESSAGES_MIN = 8;
    private static final int CALLS = 40;
    private static final int NOISE_BYTES = 4 << 20;
    private static final String NAME_SERVER = "127.0.0.1:9876";
    private static final String BROKER = "127.0.0.1:10911";
    private static final int MQTT_PORT = 1_883;

    private final PrintStream out;
    private final String name;
    private final List<String> rows;
    private final boolean isPeer;
    private final int size;
    private final int seed;
    private final Path tern;
    private final Path directory;
    private final List<Long> pids;
    private final byte[] noise;

    public MatrixLoad(Options options, PrintStream out) {
        this.out = out;
        name = options.text("column", "");
        rows = options.someOf("rows", "plain", Row.labels());
        isPeer = options.flag("peer");
        size = options.positiveCount("size", 1_000);
        seed = options.count("seed", 1);
        tern = options.directory("tern");
        directory = options.directory("work");
        pids = ProcessGroup.parse(options.text("pids", "")).pids();
        options.rejectUnknown();
        byte[] bytes = new byte[NOISE_BYTES / 2];
        new Random(seed).nextBytes(bytes);
        noise = HexFormat.of().formatHex(bytes).getBytes(US_ASCII);
    }

    public int run() throws Exception {
        switch (name) {
            case "embedded" -> runJava(new JavaColumn(embedded(directory)), new CpuMeter(pids, () -> 0));
            case "postgresql", "mysql", "mariadb" -> {
                try (var database = DatabaseServer.durable(DatabaseKind.valueOf(name.toUpperCase(Locale.ROOT)));
                        TernMQ queue = open(TernMQ.at(database.url()))) {
                    var cpu = new CpuMeter(pids, () -> database.cpuTime().toNanos());
                    runJava(new JavaColumn(queue, Row.COMPACTED, Row.BACKUP), cpu);
                }
            }
            default -> {
                TernMQ queue = isPeer ? null : open(TernMQ.at("tern://" + BROKER));
                JavaColumn java = queue == null ? null : new JavaColumn(queue);
                run(client(queue, java), java, new CpuMeter(pids, () -> 0));
            }
        }
        return 0;
    }

    static TernMQ embedded(Path directory) {
        return open(TernMQ.at("file:" + directory.resolve("queue"))
                .set("backup.destination", directory.resolve("backups").toString())
                .set("backup.rate", "0"));
    }

    private static TernMQ open(TernMQBuilder queue) {
        return queue.transactions("matrix-java", prepared -> TransactionChecker.Decision.COMMIT)
                .open();
    }

    private Column client(@Nullable TernMQ queue, @Nullable JavaColumn java) throws Exception {
        return switch (name) {
            case "kafka" -> new KafkaColumn("127.0.0.1:9092", isPeer);
            case "remoting" -> new RemotingColumn(NAME_SERVER, BROKER, isPeer);
            case "grpc" -> new GrpcColumn("127.0.0.1:8081", new RemotingColumn(NAME_SERVER, BROKER, isPeer), isPeer);
            case "mqtt" -> new MqttColumn(new SessionClient(MQTT_PORT), isPeer);
            default -> ownClient(Objects.requireNonNull(queue), Objects.requireNonNull(java));
        };
    }

    private Column ownClient(TernMQ queue, JavaColumn java) {
        return switch (name) {
            case "server", "cluster" -> java;
            case "spring" -> new SpringColumn(queue, java, new TernTemplate(queue));
            case "http" -> new HttpColumn("127.0.0.1:8080", java);
            case "cli" -> new CommandColumn(tern.resolve("bin/tern"), directory, java);
            default -> throw new IllegalArgumentException("--column: '" + name + "' (expected: one of the matrix)");
        };
    }

    private void runJava(JavaColumn java, CpuMeter cpu) throws InterruptedException {
        run(java, java, cpu);
    }

    private void run(Column column, @Nullable JavaColumn java, CpuMeter cpu) throws InterruptedException {
        boolean hasJit = !(column instanceof CommandColumn); // each command is a new process
        for (Row row : Row.values()) {
            if (!column.rows().contains(row) || (row != Row.PLAIN && !rows.contains(row.label()))) {
                continue;
            }
            List<String> rounds = hasJit ? List.of("warm-up", "small", "large") : List.of("small", "large");
            for (String round : rounds) {
                if (!print(
                        round, row, new CellRound(column, java, sample(column, row, round), hasJit ? CALLS : 1, cpu))) {
                    break;
                }
            }
        }
    }

    /** The seed and the row determine the sizes, so a cell has the same ones when it runs alone. */
    private Sample sample(Column column, Row row, String round) {
        var random = new Random(new Random(seed).nextLong() + row.label().hashCode());
        int small = Math.max(MESSAGES_MIN, (int) (size * random.nextDouble(0.8, 1.2)) / row.divisor);
        int count = switch (round) {
            case "large" -> small * GROWTH;
            case "warm-up" -> small * (row == Row.PLAIN ? GROWTH : 2);
            default -> small;
        };
        int bodyBytes = row == Row.LARGE ? random.nextInt(64 << 10, 128 << 10) : new Random(seed).nextInt(100, 300);
        long delayMs = row == Row.DELAYED ? column.delayMs() : row == Row.KEYED || row == Row.LISTS ? HOUR_MS : 0;
        String topic = name + "-" + row.label() + "-" + round;
        return new Sample(row, topic, 0, count, noise, bodyBytes, delayMs);
    }

    /** Returns whether the round has succeeded. */
    private boolean print(String size, Row row, CellRound round) throws InterruptedException {
        Future<List<JsonLine>> running = Sample.POOL.submit(round::run);
        try {
            running.get(ROUND_SECONDS_MAX, TimeUnit.SECONDS).forEach(step -> out.println(step.put("size", size)));
            return true;
        } catch (ExecutionException | TimeoutException failure) {
            running.cancel(true);
            failure.printStackTrace();
            Throwable cause = failure;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            out.println(new JsonLine().put("row", row.label()).put("failure", size + ": " + cause));
            return false;
        }
    }
}
