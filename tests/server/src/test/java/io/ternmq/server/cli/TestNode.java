package io.ternmq.server.cli;

import static org.awaitility.Awaitility.await;

import io.ternmq.server.ChildJvm;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.settings.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A running {@code tern server} command. */
public interface TestNode {
    Duration TIMEOUT = Duration.ofMinutes(3);

    /** Fails when the node ends before it is ready. */
    void awaitReady() throws Exception;

    /** @return what the node reported when it gave up */
    String awaitFailure() throws Exception;

    /** As by SIGTERM. */
    void stop() throws Exception;

    /** As by SIGKILL, where the node is a process. */
    void kill() throws Exception;

    /** Runs in this JVM, where it cannot be killed. */
    final class InProcess implements TestNode {
        static {
            // A dozen shards share this heap, and each would size its tables for all of it.
            System.setProperty("tern.preallocateForBytes", Integer.toString(32 << 20));
        }

        private final CompletableFuture<ClusteredServer> server = new CompletableFuture<>();
        private volatile boolean stopped;

        /** @param interrupted polled at each step of the start; true aborts it there */
        InProcess(List<String> arguments, BooleanSupplier interrupted) {
            ServerConfig serverConfig = ServerArguments.parse(arguments).settings();
            new Thread(() -> {
                        try {
                            server.complete(
                                    ClusteredServer.start(serverConfig, () -> stopped || interrupted.getAsBoolean()));
                        } catch (IOException | RuntimeException | Error e) {
                            server.completeExceptionally(e);
                        }
                    })
                    .start();
        }

        @Override
        public void awaitReady() throws Exception {
            var _ = server.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        @Override
        public String awaitFailure() throws Exception {
            String reason = server.thenCompose(ClusteredServer::failure)
                    .exceptionally(Throwable::toString)
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            stop();
            return reason;
        }

        @Override
        public void stop() throws Exception {
            if (!stopped) {
                stopped = true;
                server.exceptionally(failure -> null)
                        .thenApply(Optional::ofNullable)
                        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .ifPresent(ClusteredServer::close);
            }
        }

        @Override
        public void kill() throws Exception {
            stop();
        }
    }

    /** Runs as a process of its own. */
    final class Forked implements TestNode {
        private final Process process;
        private final Path output;

        /** Returns the command that runs {@code tern}, to which arguments can be added. */
        static List<String> java() {
            return ChildJvm.command("256m", ChildJvm.CLASS_PATH, Main.class.getName());
        }

        Forked(List<String> arguments, Path output) throws IOException {
            this(java(), arguments, output);
        }

        public Forked(List<String> program, List<String> arguments, Path output) throws IOException {
            List<String> command = new ArrayList<>(program);
            command.add("server");
            command.addAll(arguments);
            this.output = output;
            this.process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
        }

        public String output() throws IOException {
            return Files.readString(output);
        }

        @Override
        public void awaitReady() throws IOException {
            await().atMost(TIMEOUT)
                    .until(() -> !process.isAlive()
                            || output().contains("is ready")
                            || output().contains("has started, and waits"));
            if (!process.isAlive()) {
                throw new IOException("exit status " + process.exitValue() + ": " + output());
            }
        }

        @Override
        public String awaitFailure() throws IOException {
            await().atMost(TIMEOUT).until(() -> !process.isAlive() && process.exitValue() != 0);
            return output();
        }

        @Override
        public void stop() throws InterruptedException {
            process.destroy();
            process.waitFor();
        }

        @Override
        public void kill() throws InterruptedException {
            process.destroyForcibly().waitFor();
        }

        void signal(String name) throws IOException, InterruptedException {
            new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                    .start()
                    .waitFor();
        }
    }
}
