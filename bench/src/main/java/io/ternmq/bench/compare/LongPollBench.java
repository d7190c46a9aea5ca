package io.ternmq.bench.compare;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ternmq.Reader;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestHeader;

/** Measures how long after its deadline a long poll on an empty topic ends. Takes {@code --tern DIR --work DIR}. */
public final class LongPollBench {
    private static final String TOPIC = "idle";
    private static final Duration WAIT = Duration.ofMillis(23);
    private static final int POLLS = 50;
    private static final Duration WARM_UP_WAIT = Duration.ofMillis(1);
    private static final Duration WARM_UP = Duration.ofSeconds(3);
    private static final int HTTP_PORT = 8_080;
    private static final String CONTENT_LENGTH = "content-length:";

    /** The last version that names a topic instead of its id. */
    private static final short FETCH_VERSION = 12;

    private final PrintStream out;
    private final Path work;
    private final Path tern;

    private interface Poll {
        void run(Duration wait) throws Exception;
    }

    public LongPollBench(Options options, PrintStream out) {
        this.out = out;
        work = options.directory("work");
        tern = options.directory("tern");
        options.rejectUnknown();
    }

    public int run() throws Exception {
        Children.endWithThisProcess();
        out.println(
                "| ms after a deadline of " + WAIT.toMillis() + " ms | least | median | most |\n|---|---:|---:|---:|");
        measureJava("embedded", "file:" + Directories.recreate(work.resolve("embedded-data")));
        var single = new TernMq(tern, work, Map.of());
        for (int shards : List.of(1, 3)) {
            Path data = Directories.recreate(single.dataDirectory());
            try (ServerProcesses server = single.start(data, Flush.SYNC, List.of("server.shards=" + shards))) {
                server.awaitOutput("ternmq", " is ready");
                measureJava("shards: " + shards, "tern://127.0.0.1:" + Ports.BROKER);
                measureHttp("shards: " + shards);
                measureKafka("shards: " + shards);
            }
        }
        try (var database = DatabaseServer.durable(DatabaseKind.POSTGRESQL)) {
            measureJava("PostgreSQL", database.url());
            try (ServerProcesses server = new ServerProcesses(work.resolve("logs"))) {
                startOnDatabase(server, database.url());
                measureHttp("PostgreSQL");
            }
        }
        return 0;
    }

    private void startOnDatabase(ServerProcesses server, String url) throws Exception {
        Path driver = Path.of(DriverManager.getDriver(url)
                .getClass()
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path drivers = Directories.recreate(work.resolve("drivers-data"));
        Files.copy(driver, drivers.resolve(driver.getFileName()));
        List<String> command = List.of(
                tern.resolve("bin/tern").toString(),
                "server",
                "--store",
                url,
                "--data",
                Directories.recreate(work.resolve("store-data")).toString());
        server.start("store", command, Map.of("TERN_DRIVERS", drivers.toString()), HTTP_PORT);
        server.awaitOutput("store", " is ready");
    }

    private void measureJava(String queue, String url) throws Exception {
        try (TernMQ mq = TernMQ.at(url).open()) {
            mq.admin().putTopic(TOPIC, 2);
            try (Receiver receiver = mq.receiver("java", TOPIC).open()) {
                measure(queue + ", Java by lease", wait -> receiver.receive(1, Duration.ofMinutes(1), wait));
            }
            try (Reader reader = mq.reader(TOPIC).open()) {
                measure(queue + ", Java by offset", wait -> reader.read(1, wait));
            }
        }
    }

    /** Java's HTTP clients would add their own waits, such as a millisecond to probe a reused connection. */
    private void measureHttp(String queue) throws Exception {
        try (Socket socket = connect(HTTP_PORT)) {
            var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            measure(queue + ", HTTP", wait -> {
                String take = "POST /api/v1/groups/http/take?topic=" + TOPIC + "&wait=" + wait.toMillis()
                        + "ms HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-length: 0\r\n\r\n";
                socket.getOutputStream().write(take.getBytes(US_ASCII));
                String status = in.readLine();
                if (!"HTTP/1.1 200 OK".equals(status)) {
                    throw new IOException("status: " + status + " (expected: 200)");
                }
                int length = 0;
                for (String header = in.readLine(); !header.isEmpty(); header = in.readLine()) {
                    if (header.toLowerCase(Locale.ROOT).startsWith(CONTENT_LENGTH)) {
                        length = Integer.parseInt(
                                header.substring(CONTENT_LENGTH.length()).trim());
                    }
                }
                var _ = in.skip(length);
            });
        }
    }

    /** Kafka's consumer hides when a fetch ends, so this sends the request itself. */
    private void measureKafka(String queue) throws Exception {
        try (Socket socket = connect(Ports.KAFKA)) {
            var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            var header = new RequestHeader(ApiKeys.FETCH, FETCH_VERSION, "long-polls", 0);
            var partitions = Map.of(
                    new TopicPartition(TOPIC, 0),
                    new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 1 << 20, Optional.empty()));
            measure(queue + ", Kafka", wait -> {
                ByteBuffer fetch = FetchRequest.Builder.forConsumer(FETCH_VERSION, (int) wait.toMillis(), 1, partitions)
                        .build(FETCH_VERSION)
                        .serializeWithHeader(header);
                var frame = ByteBuffer.allocate(Integer.BYTES + fetch.remaining());
                socket.getOutputStream()
                        .write(frame.putInt(fetch.remaining()).put(fetch).array());
                in.skipNBytes(in.readInt());
            });
        }
    }

    private static Socket connect(int port) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        return socket;
    }

    private void measure(String name, Poll poll) throws Exception {
        for (long endNanos = System.nanoTime() + WARM_UP.toNanos(); endNanos - System.nanoTime() > 0; ) {
            poll.run(WARM_UP_WAIT);
        }
        double[] lateMs = new double[POLLS];
        for (int i = -POLLS; i < POLLS; i++) { // the first half lets the JIT compilers finish
            long startNanos = System.nanoTime();
            poll.run(WAIT);
            lateMs[Math.max(0, i)] = (System.nanoTime() - startNanos - WAIT.toNanos()) / 1e6;
        }
        DoubleSummaryStatistics late = Arrays.stream(lateMs).summaryStatistics();
        out.printf(Locale.ROOT, "| %s | %.1f | %.1f | %.1f |%n", name, late.getMin(), Median.of(lateMs), late.getMax());
    }
}
