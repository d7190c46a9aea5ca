package io.ternmq.spring.scenario.transaction;

import static org.awaitility.Awaitility.await;

import io.ternmq.Health;
import io.ternmq.TernMQ;
import io.ternmq.fixtures.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A server in a process of its own, because Spring Boot puts its own versions of Netty and Jackson on this class path. */
record ServerProcess(Process process, String address) implements AutoCloseable {

    private static final Path TARGET = Path.of("../../../server/target");

    static ServerProcess start(Path directory) throws IOException {
        int port = FreePorts.take();
        Path settings = Files.writeString(
                directory.resolve("server.properties"),
                "nameserver.port=%d%nbroker.port=0%ngrpc.port=0%nhttp.port=0%nmqtt.port=0%n".formatted(port));
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-BytecodeVerificationRemote",
                        "-Dkeystore.pkcs12.keyPbeIterationCount=1",
                        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                        "--add-opens=java.base/java.nio=ALL-UNNAMED",
                        "-cp",
                        TARGET.resolve("classes")
                                + File.pathSeparator
                                + Files.readString(TARGET.resolve("runtime-classpath")),
                        "io.ternmq.server.cli.Main",
                        "server",
                        "--data=" + directory.resolve("data"),
                        "--config=" + settings)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("server.log").toFile())
                .start();
        ServerProcess server = new ServerProcess(process, "tern://127.0.0.1:" + port);
        try (TernMQ queue = TernMQ.open(server.address())) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !process.isAlive() || queue.admin().health().status() != Health.Status.DOWN);
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
        if (!process.isAlive()) {
            throw new IllegalStateException(Files.readString(directory.resolve("server.log")));
        }
        return server;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
