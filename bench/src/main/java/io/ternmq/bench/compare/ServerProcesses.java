package io.ternmq.bench.compare;

import io.ternmq.bench.measure.ProcessGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A server made of child processes. */
final class ServerProcesses implements Server {
    private static final long START_TIMEOUT_MS = 240_000;
    private static final long STOP_TIMEOUT_S = 15;
    private static final long POLL_MS = 5;

    private final List<Process> processes = new ArrayList<>();
    private final Map<Integer, ProcessBuilder> builders = new HashMap<>();
    private final Map<Integer, Process> byPort = new HashMap<>();
    private final Path logDirectory;
    private final long startMs = System.currentTimeMillis();

    ServerProcesses(Path logDirectory) throws IOException {
        this.logDirectory = Files.createDirectories(logDirectory);
    }

    /** Starts one process and waits until it listens. */
    void start(String name, List<String> command, Map<String, String> environment, int port)
            throws IOException, InterruptedException {
        Path log = logDirectory.resolve(name + ".out");
        ProcessBuilder builder = new ProcessBuilder(OwnSession.of(command))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        processes.add(process);
        builders.put(port, builder);
        byPort.put(port, process);
        long deadlineMs = System.currentTimeMillis() + START_TIMEOUT_MS;
        while (!Ports.isListening(port)) {
            if (!process.isAlive() || System.currentTimeMillis() > deadlineMs) {
                close();
                throw new IOException(name + " does not listen on port " + port + "; see " + log);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
    }

    /** Waits until the named process has printed the text. */
    void awaitOutput(String name, String text) throws IOException, InterruptedException {
        Path log = logDirectory.resolve(name + ".out");
        long deadlineMs = System.currentTimeMillis() + START_TIMEOUT_MS;
        while (!Files.readString(log, StandardCharsets.ISO_8859_1).contains(text)) {
            if (!processes.stream().allMatch(Process::isAlive) || System.currentTimeMillis() > deadlineMs) {
                close();
                throw new IOException(name + " does not print '" + text + "'; see " + log);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
    }

    @Override
    public ProcessGroup processes() {
        return new ProcessGroup(processes.stream().map(Process::pid).toList());
    }

    /** Returns the one process that listens on the port. */
    ProcessGroup process(int port) {
        return new ProcessGroup(List.of(Objects.requireNonNull(byPort.get(port)).pid()));
    }

    @Override
    public long startMs() {
        return startMs;
    }

    @Override
    public void kill() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
        processes.clear();
    }

    /** Kills the process that listens on the port, simulating a crash. */
    void kill(int port) throws InterruptedException {
        remove(port).destroyForcibly().waitFor();
    }

    /** Stops the process that listens on the port, as an operator would. */
    void stop(int port) {
        Process process = remove(port);
        process.destroy();
        awaitEnd(process);
    }

    private Process remove(int port) {
        Process process = byPort.remove(port);
        if (process == null) {
            throw new IllegalArgumentException("port: " + port + " (expected: one of " + byPort.keySet() + ")");
        }
        processes.remove(process);
        return process;
    }

    /** Starts the stopped process of this port again, and does not wait for it. */
    void restart(int port) throws IOException {
        ProcessBuilder builder = builders.get(port);
        Process process = Objects.requireNonNull(builder)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        builder.redirectOutput().file()))
                .start();
        processes.add(process);
        byPort.put(port, process);
    }

    boolean hasExited() {
        return !processes.stream().allMatch(Process::isAlive);
    }

    /** Stops the processes in reverse start order. */
    @Override
    public void close() {
        for (int i = processes.size() - 1; i >= 0; i--) {
            processes.get(i).destroy();
            awaitEnd(processes.get(i));
        }
        processes.clear();
    }

    private static void awaitEnd(Process process) {
        try {
            if (!process.waitFor(STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
