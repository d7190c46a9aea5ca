package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs {@link io.ternmq.bench.throughput.WorkersLoad} on each engine, in a new JVM with a heap of 256 MB for each
 * figure.
 * <pre>
 *   --tern DIR   --work DIR   --engines file,server,postgresql   --parts waiting,fast,http
 *   --threads virtual,platform   --handlers 10000   --seconds 6
 * </pre>
 */
public final class WorkersBench {

    private static final List<String> ENGINES = List.of("file", "server", "postgresql");
    private static final List<String> PARTS = List.of("waiting", "fast", "http");
    private static final List<String> THREADS = List.of("virtual", "platform");
    private static final List<String> HEAP = List.of("-Xms256m", "-Xmx256m");

    private final PrintStream out;
    private final Path tern;
    private final Path work;
    private final List<String> engines;
    private final List<String> parts;
    private final List<String> threads;
    private final List<String> arguments;

    public WorkersBench(Options options, PrintStream out) {
        this.out = out;
        tern = options.directory("tern");
        work = options.directory("work");
        engines = options.someOf("engines", String.join(",", ENGINES), ENGINES);
        parts = options.someOf("parts", String.join(",", PARTS), PARTS);
        threads = options.someOf("threads", String.join(",", THREADS), THREADS);
        arguments = List.of("--handlers", options.text("handlers", "10000"), "--seconds", options.text("seconds", "6"));
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        for (String engine : engines) {
            switch (engine) {
                case "file" -> measure(engine, "file:" + Directories.recreate(work.resolve("engine-workers")));
                case "server" -> {
                    try (Server _ = new TernMq(tern, work).start(Flush.SYNC)) {
                        measure(engine, "tern://127.0.0.1:9876");
                    }
                }
                default -> {
                    try (DatabaseServer database = DatabaseServer.durable(DatabaseKind.POSTGRESQL)) {
                        measure(engine, database.url());
                    }
                }
            }
        }
        return 0;
    }

    private void measure(String engine, String address) throws IOException {
        Tool tool = new Tool(work).with(tern.resolve("lib"), "netty-");
        for (String part : parts) {
            List<String> kinds = part.equals("http") ? threads.subList(0, engine.equals("server") ? 1 : 0) : threads;
            for (String kind : kinds) {
                List<String> all = new ArrayList<>(arguments);
                all.addAll(List.of("--address", address, "--part", part, "--threads", kind));
                try (Tool.Running load = tool.start("workers-load", all, HEAP)) {
                    out.println(new JsonLine()
                            .put("tool", "workers")
                            .put("engine", engine)
                            .putAll(load.lastLine()));
                    out.flush();
                }
            }
        }
    }
}
