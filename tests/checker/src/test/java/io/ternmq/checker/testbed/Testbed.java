package io.ternmq.checker.testbed;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The machines of one run. It needs network, mount and PID namespaces of its own, and cleans up nothing: processes and
 * disks end with the namespaces. Thread-safe.
 */
public final class Testbed {
    private static final Duration PROCEDURE_TIMEOUT = Duration.ofMinutes(2);
    /** They save CPU time. {@code .ci/run} sets {@code jvm.pages} where the kernel has huge pages. */
    public static final List<String> JVM_OPTIONS = Stream.of(
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-BytecodeVerificationRemote",
                    "-XX:-UsePerfData",
                    "-XX:MetaspaceSize=128m",
                    System.getProperty("jvm.pages", ""))
            .filter(option -> !option.isEmpty())
            .toList();

    private final Path scratch;
    private final Path output;
    private final Recorder recorder;
    private final Path library;
    private final Network network;
    private final Names names;
    private final Jvm jvm;
    private final Disks disks;
    private final boolean isCrowded;
    private final List<Machine> machines = new CopyOnWriteArrayList<>();

    /** The sizes that the machines' disks have in turn. */
    @SuppressWarnings("ImmutableEnumChecker") // never changed
    public enum Disks {
        USUAL(700),
        SMALL(200),
        UNEQUAL(130, 190, 260);

        private final int[] mib;

        Disks(int... mib) {
            this.mib = mib;
        }
    }

    /**
     * @param scratch an empty directory, which becomes a file system in memory
     * @param output for the logs
     * @param isCrowded whether the run has enough machines to saturate a small host
     */
    public Testbed(Path scratch, Path output, Recorder recorder, Jvm jvm, Disks disks, boolean isCrowded)
            throws IOException {
        this.isCrowded = isCrowded;
        this.disks = disks;
        this.jvm = jvm;
        network = new Network(recorder);
        names = new Names(scratch, network);
        this.scratch = scratch;
        this.output = output;
        this.recorder = recorder;
        Shell.run("mount", "-t", "tmpfs", "-o", "mode=1777", "scratch", scratch);
        library = FaultLibrary.compile(scratch);
        repeat("supervisor", () -> machines.forEach(Machine::supervise));
    }

    static void repeat(String name, Runnable step) {
        Runnable loop = () -> {
            while (true) {
                step.run();
                Time.letPass(Duration.ofMillis(100));
            }
        };
        var thread = new Thread(loop, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Runs the work on a thread of its own. */
    public static CompletableFuture<Void> start(String name, Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task, name).start());
    }

    /** Repeats a step of an operator's procedure until it succeeds. Faults that overlap it end much sooner. */
    public static void insist(String description, BooleanSupplier step) {
        if (!Time.await(PROCEDURE_TIMEOUT, Duration.ofMillis(300), step)) {
            throw new IllegalStateException("the operator could not " + description + " within " + PROCEDURE_TIMEOUT);
        }
    }

    /** @param host the last byte of its loopback address */
    Machine add(String name, int host) {
        var machine = new Machine(name, "127.0.0." + host, disks.mib[host % disks.mib.length], this);
        machines.add(machine);
        return machine;
    }

    /** Records that the machine leads all shards, until the call is completed. */
    Recorder.Call lead(Machine machine) {
        return recorder.invoke(Operation.of(machine.name(), Type.LEADER).value(Operation.ANY_SHARD));
    }

    public List<Machine> machines() {
        return List.copyOf(machines);
    }

    public Network network() {
        return network;
    }

    public Names names() {
        return names;
    }

    public Recorder recorder() {
        return recorder;
    }

    /**
     * Returns the words that precede each command. Linux divides the CPU among sessions first, and then among their
     * threads. In one session, the many threads of busy nodes would starve a JVM that starts or collects garbage on one
     * thread. Other runs stay in the caller's session, so that they do not take the CPU from tests beside them.
     */
    List<String> commandPrefix() {
        return isCrowded ? List.of("setsid") : List.of();
    }

    Path scratch() {
        return scratch;
    }

    Path output() {
        return output;
    }

    Path library() {
        return library;
    }

    Map<String, String> environment() {
        return Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "TERN_HEAP",
                jvm == Jvm.SHIPPED ? "" : "256m",
                "TERN_JAVA_OPTS",
                jvm == Jvm.SHIPPED ? "" : String.join(" ", JVM_OPTIONS),
                "TERN_DRIVERS",
                scratch.resolve("drivers").toString());
    }
}
