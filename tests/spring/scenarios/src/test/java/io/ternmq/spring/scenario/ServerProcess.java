package io.ternmq.spring.scenario;

import static org.awaitility.Awaitility.await;

import io.ternmq.Health;
import io.ternmq.TernMQ;
import io.ternmq.fixtures.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A server in a process of its own, because Spring Boot puts its own versions of Netty and Jackson on this class path.
 */
public record ServerProcess(Process process, String address) implements AutoCloseable {

    private static final Path TARGET = Path.of("../../../server/target");

    public static ServerProcess start(Path directory) throws IOException {
        int port = FreePorts.take();
        Path settings = Files.writeString(
                directory.resolve("server.properties"),
                "nameserver.port=%d%nbroker.port=0%ngrpc.port=0%nhttp.port=0%nmqtt.port=0%n".formatted(port));
        var command = new ArrayList<>(tern());
        command.addAll(List.of("server", "--data=" + directory.resolve("data"), "--config=" + settings));
        Process process = new ProcessBuilder(command)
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

    /** Returns the command that stands for {@code tern}. */
    static List<String> tern() throws IOException {
        return List.of(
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
                TARGET.resolve("classes") + File.pathSeparator + Files.readString(TARGET.resolve("runtime-classpath")),
                "io.ternmq.server.cli.Main");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
