package io.ternmq.server.problem;

import static io.ternmq.admin.problem.ProblemKind.FILES_EXHAUSTED;
import static io.ternmq.admin.problem.ProblemKind.FILE_LIMIT_LOW;
import static io.ternmq.admin.problem.ProblemKind.HEAP_FULL;
import static io.ternmq.admin.problem.ProblemKind.HEAP_SMALL;
import static io.ternmq.admin.problem.ProblemKind.SLOW_FSYNC;
import static io.ternmq.admin.problem.ProblemKind.WRITES_STALLED;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.NodePorts;
import io.ternmq.server.PatientClient;
import io.ternmq.server.cli.Main;
import io.ternmq.server.cli.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Starts a server with too little heap, too few files and a faulty disk. */
@Tag("soak")
@Execution(ExecutionMode.CONCURRENT)
class ProcessProblemsTest {
    private static final int FILES_MAX = 1_000;

    private final List<Socket> connections = new ArrayList<>();
    private TestNode.Forked server;
    private int port;

    @TempDir
    private Path folder;

    @AfterEach
    void stop() throws Exception {
        disconnect();
        if (server != null) {
            server.kill();
        }
    }

    @Test
    void aServerRunsOutOfFilesAndHeap() throws Exception {
        var fsync = new FaultyFsync(folder.resolve("fsync"));
        Path full = folder.resolve("full");
        List<String> program = new ArrayList<>(List.of("prlimit", "--nofile=" + FILES_MAX));
        program.addAll(ChildJvm.command("110m", ChildJvm.CLASS_PATH, HeapFiller.class.getName(), full.toString()));

        try (var webhook = new Webhook()) {
            ProblemViews views = start(fsync.around(program)).notifying(webhook);
            fsync.slowDown();
            views.tern("doctor");
            views.awaitBegin(FILE_LIMIT_LOW, HEAP_SMALL, SLOW_FSYNC);

            fsync.repair();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !views.tern("doctor").contains(SLOW_FSYNC.code()));
            views.awaitEnd(SLOW_FSYNC);

            while (openFiles(views) < 0.89 * FILES_MAX) {
                for (int i = 0; i < 25; i++) {
                    connections.add(new Socket(InetAddress.getLoopbackAddress(), port));
                }
            }
            Files.createFile(full);
            views.awaitBegin(FILES_EXHAUSTED, HEAP_FULL);

            disconnect();
            Files.delete(full);
            views.awaitEnd(FILES_EXHAUSTED, HEAP_FULL);
        }

        server.stop();
        start(ChildJvm.tern(), "--set", "connection.count-max=100").awaitEnd(FILE_LIMIT_LOW, HEAP_SMALL);
    }

    @Test
    void aDiskHangs() throws Exception {
        var fsync = new FaultyFsync(folder.resolve("fsync"));
        try (var webhook = new Webhook()) {
            ProblemViews views = start(fsync.around(ChildJvm.tern())).notifying(webhook);
            try (TernMQ mq = PatientClient.open("tern://127.0.0.1:" + port)) {
                mq.send(Message.to("orders").body("before"));
                fsync.hang();
                var _ = mq.sendAsync(Message.to("orders").body("waits"));
                views.awaitBegin(WRITES_STALLED);

                fsync.repair();
                views.awaitEnd(WRITES_STALLED);
            }
        }
    }

    private ProblemViews start(List<String> program, String... more) throws IOException {
        port = NodePorts.find(1).get(0);
        Stream<String> arguments = Stream.of(
                "--data",
                folder.resolve("data").toString(),
                "--port",
                Integer.toString(port),
                "--set",
                "http.port=" + (port + 5),
                "--set",
                "grpc.enabled=false",
                "--set",
                "mqtt.enabled=false");
        server = new TestNode.Forked(
                program, Stream.concat(arguments, Stream.of(more)).toList(), folder.resolve(port + ".log"));
        server.awaitReady();
        return new ProblemViews("tern://127.0.0.1:" + port, port + 5, server::output);
    }

    private static double openFiles(ProblemViews views) throws Exception {
        return views.http()
                .text("GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith("process_files_open"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElseThrow();
    }

    private void disconnect() throws IOException {
        for (Socket connection : connections) {
            connection.close();
        }
    }

    /** Runs {@code tern}, and keeps 88 % of its heap in use for as long as the file in the first argument exists. */
    static final class HeapFiller {
        private static final List<byte[]> HELD = new ArrayList<>();

        private HeapFiller() {}

        public static void main(String[] args) throws Exception {
            var _ = Executors.newSingleThreadScheduledExecutor()
                    .scheduleWithFixedDelay(() -> adjust(Files.exists(Path.of(args[0]))), 1, 1, TimeUnit.SECONDS);
            Main.main(Stream.of(args).skip(1).toArray(String[]::new));
        }

        private static void adjust(boolean isFull) {
            if (isFull == HELD.isEmpty()) {
                HELD.clear();
                System.gc();
                Runtime heap = Runtime.getRuntime();
                long missingBytes = (long) (0.88 * heap.maxMemory()) - (heap.totalMemory() - heap.freeMemory());
                for (long bytes = 0; isFull && bytes < missingBytes; bytes += 16_384) {
                    HELD.add(new byte[16_384]);
                }
                System.gc();
            }
        }
    }
}
