package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An application in a process of its own, which is started with its libraries and no option besides. */
class PlainApplicationTest {

    /** The library's modules under {@code mem:}, by the folder where each is built. */
    private static final Map<String, String> MODULES = Map.ofEntries(
            Map.entry("api", "ternmq-api"),
            Map.entry("runtime", "ternmq-engine"),
            Map.entry("protocol", "ternmq-protocol"),
            Map.entry("log", "ternmq-log"),
            Map.entry("shard", "ternmq-shard"),
            Map.entry("broker", "ternmq-broker"),
            Map.entry("schedule", "ternmq-schedule"),
            Map.entry("admin", "ternmq-admin"),
            Map.entry("node", "ternmq-node"),
            Map.entry("backup", "ternmq-backup"),
            Map.entry("embedded", "ternmq-embedded"));

    private static final List<String> LIBRARIES = List.of(
            "slf4j-api",
            "agrona",
            "netty-common",
            "netty-buffer",
            "netty-transport",
            "netty-resolver",
            "netty-codec-base");

    private static final String MODULE = "module shop { requires io.ternmq.api; }";
    private static final String APPLICATION = """
        package shop;

        import io.ternmq.Message;
        import io.ternmq.TernMQ;

        final class Main {
            public static void main(String[] addresses) {
                for (String address : addresses) {
                    var builder = TernMQ.at(address);
                    if (address.startsWith("tern:")) {
                        builder = builder.set("request.timeout", "30s");
                    }
                    try (TernMQ mq = builder.open()) {
                        String topic = mq.producer().timeout(java.time.Duration.ofSeconds(30)).open()
                                .send(Message.to("orders").body("x")).partition().topic();
                        System.out.println(address + ": sent to " + topic);
                    }
                }
            }
        }
        """;

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    @TempDir
    Path folder;

    private Path classes;

    @BeforeEach
    void nameFolders() {
        classes = folder.resolve("classes");
    }

    @Test
    void onTheClassPathItOpensEveryKindOfQueue() throws IOException, InterruptedException {
        String libraries = System.getProperty("java.class.path");
        compile(List.of("--class-path", libraries), List.of(source("Main.java", APPLICATION)));
        String file = "file:" + folder.resolve("data");
        assertThat(run(List.of(
                        "-cp", libraries + File.pathSeparator + classes, "shop.Main", "mem:", file, SERVER.address())))
                .contains("mem:: sent to orders", file + ": sent to orders", SERVER.address() + ": sent to orders")
                .doesNotContain("WARNING")
                .doesNotContain("io.netty");
    }

    @Test
    void aConsumerKeepsItAliveUntilTheQueueIsClosed() throws IOException, InterruptedException {
        String libraries = System.getProperty("java.class.path");
        compile(List.of("--class-path", libraries), List.of(source("Main.java", """
            package shop;

            import io.ternmq.Message;
            import io.ternmq.TernMQ;
            import java.time.Duration;

            final class Main {
                public static void main(String[] address) {
                    Thread main = Thread.currentThread();
                    TernMQ mq = TernMQ.at(address[0]).set("request.timeout", "30s").open();
                    mq.producer().timeout(Duration.ofSeconds(30)).open().send(Message.to("jobs").body("x"));
                    mq.consumer("lasting").on("jobs", job -> {
                        main.join();
                        if (Thread.getAllStackTraces().keySet().stream()
                                .anyMatch(thread -> !thread.isDaemon() && thread.getName().startsWith("tern"))) {
                            System.out.println("handled after main");
                        }
                        Thread.ofPlatform().daemon(false).start(mq::close);
                    }).start();
                }
            }
            """)));

        assertThat(run(List.of("-cp", libraries + File.pathSeparator + classes, "shop.Main", SERVER.address())))
                .contains("handled after main");
    }

    @Tag("slow")
    @Test
    void aDatabaseQueueSendsAndConsumesWithoutTheLibrariesOfTheOtherEngines() throws IOException, InterruptedException {
        String libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !entry.matches(".*(agrona|netty|engine.embedded|engine.client).*"))
                .collect(Collectors.joining(File.pathSeparator));
        compile(List.of("--class-path", libraries), List.of(source("Main.java", """
            package shop;

            import io.ternmq.Message;
            import io.ternmq.TernMQ;
            import java.time.Duration;
            import java.util.concurrent.CompletableFuture;

            final class Main {
                public static void main(String[] address) {
                    try (TernMQ mq = TernMQ.at(address[0]).set("prefix", "plain_").open()) {
                        var text = new CompletableFuture<String>();
                        mq.producer().timeout(Duration.ofSeconds(30)).open().send(
                                Message.to("jobs").orderingGroup("k").expireAfter(Duration.ofHours(1)).body("x"));
                        mq.consumer("workers").on("jobs", job -> text.complete(job.text())).start();
                        System.out.println("handled " + text.join());
                    }
                }
            }
            """)));
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).url();

        assertThat(run(List.of("-cp", libraries + File.pathSeparator + classes, "shop.Main", url)))
                .contains("handled x");
    }

    @Test
    void asAModuleItOpensAQueue() throws IOException, InterruptedException {
        Path jars = Files.createDirectory(folder.resolve("jars"));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            addTo(jars, Path.of(entry));
        }
        assertThat(jars.toFile().list()).hasSize(MODULES.size() + LIBRARIES.size());
        compile(
                List.of("--module-path", jars.toString()),
                List.of(source("module-info.java", MODULE), source("Main.java", APPLICATION)));
        String modulePath = jars + File.pathSeparator + classes;
        assertThat(run(List.of(
                        "--module-path",
                        modulePath,
                        "--add-modules",
                        "ALL-MODULE-PATH",
                        "--module",
                        "shop/shop.Main",
                        "mem:")))
                .contains("mem:: sent to orders");
    }

    /** Folders of classes are modules only as jars. */
    private static void addTo(Path jars, Path entry) throws IOException {
        String name = String.valueOf(entry.getFileName());
        if (Files.isDirectory(entry)) {
            String module =
                    MODULES.get(String.valueOf(entry.getParent().getParent().getFileName()));
            if (name.equals("classes") && module != null) {
                String jar = jars.resolve(module + ".jar").toString();
                runTool("jar", List.of("--create", "--file", jar, "-C", entry.toString(), "."));
            }
        } else if (isWanted(name)) {
            Files.copy(entry, jars.resolve(name));
        }
    }

    private static boolean isWanted(String jar) {
        return Stream.concat(MODULES.values().stream(), LIBRARIES.stream())
                .anyMatch(wanted -> jar.matches(wanted + "-\\d.*\\.jar"));
    }

    private Path source(String name, String text) throws IOException {
        Path sources = Files.createDirectories(folder.resolve("sources"));
        return Files.writeString(sources.resolve(name), text);
    }

    private void compile(List<String> options, List<Path> sources) {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
        arguments.addAll(options);
        sources.forEach(source -> arguments.add(source.toString()));
        runTool("javac", arguments);
    }

    private String run(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(arguments);
        Path said = folder.resolve("said");
        Process application = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        try {
            assertThat(application.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            application.destroyForcibly();
        }
        return Files.readString(said);
    }

    private static void runTool(String tool, List<String> arguments) {
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said);
        int code = ToolProvider.findFirst(tool).orElseThrow().run(out, out, arguments.toArray(new String[0]));
        assertThat(code).as(said.toString()).isZero();
    }
}
