package io.ternmq.checker.testbed;

import io.ternmq.checker.client.Login;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.testbed.FaultLibrary.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * A host with an address, a disk, a clock and one supervised service. Faults may overlap: the service runs while no
 * fault holds it down, and starts out held down once. Thread-safe.
 */
public final class Machine {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(90);

    private final String name;
    private final String address;
    private final Path diskDirectory;
    private final int diskMib;
    private final Path log;
    private final Recorder recorder;
    private final FaultLibrary faults;
    private final Map<String, String> environment;
    private final List<String> commandPrefix;
    private volatile String host;
    private Disk disk;
    private List<String> command = List.of();
    private volatile Process process;
    private boolean isStopping;
    private boolean mayExit;
    private boolean isServing = true;
    private int holds = 1;
    private int pauses;
    private long crashesSeen;
    private boolean crashCutsPower;
    private long restartMicros;
    private Recorder.Call pause;
    private final AtomicReference<Recorder.Call> downtime = new AtomicReference<>();

    Machine(String name, String address, int diskMib, Testbed testbed) {
        this.name = name;
        this.address = address;
        this.host = address;
        this.diskDirectory = testbed.scratch().resolve(name);
        this.diskMib = diskMib;
        this.log = testbed.output().resolve(name + ".log");
        this.recorder = testbed.recorder();
        this.faults = new FaultLibrary(testbed.library(), diskDirectory, address);
        this.environment = new ConcurrentHashMap<>(testbed.environment());
        this.commandPrefix = testbed.commandPrefix();
    }

    public String name() {
        return name;
    }

    public String address() {
        return address;
    }

    /** Returns what the servers call this machine: its address, or its name in {@link Names}. */
    public String host() {
        return host;
    }

    void useName() {
        host = name + ".test";
    }

    /** Applies to every JVM that the machine starts from now on. */
    void addJvmOption(String option) {
        environment.merge("JAVA_TOOL_OPTIONS", option, (earlier, added) -> earlier + " " + added);
    }

    public FaultLibrary faults() {
        return faults;
    }

    public synchronized Disk disk() {
        if (disk == null) {
            disk = new Disk(diskDirectory, diskMib);
        }
        return disk;
    }

    /** Returns the service's data directory. */
    public Path data() {
        var _ = disk();
        return diskDirectory.resolve("data");
    }

    /** Sets the command of the service's next start. */
    synchronized void install(List<String> newCommand) {
        command = List.copyOf(newCommand);
    }

    /** Makes later commands log in. */
    void logIn(Login login) {
        environment.putAll(Map.of("TERN_USER", login.user(), "TERN_SECRET", login.secret()));
    }

    /** For a service whose exits are no violation. */
    synchronized void expectExits() {
        mayExit = true;
    }

    /** The downtime of a standby or a replaced site is not recorded, so that it excuses nothing. */
    synchronized void setServing(boolean serves) {
        isServing = serves;
        if (!serves) {
            endDowntime();
        }
    }

    /** Kills the service, and holds it down until {@link #release}. */
    public synchronized void kill() {
        noticeExit();
        holds++;
        killProcesses();
    }

    /** Like {@link #kill}, but with SIGTERM first, as an init system does. */
    public void stop() {
        Process stopping;
        synchronized (this) {
            noticeExit();
            holds++;
            stopping = process;
            isStopping = true;
        }
        if (stopping != null) {
            beginDowntime();
            note("SIGTERM");
            stopping.destroy();
            boolean _ = Time.await(STOP_TIMEOUT, () -> !stopping.isAlive());
        }
        synchronized (this) {
            killProcesses();
        }
    }

    /** Like {@link #kill}, but the disk loses what was not fsynced. */
    public synchronized void cutPower() {
        noticeExit();
        holds++;
        beginDowntime();
        signal("STOP");
        note("power loss");
        disk().cutPower(this::killProcesses);
    }

    public synchronized void release() {
        holds--;
        supervise();
    }

    /** Makes a JVM print its threads to the log. */
    public synchronized void dumpThreads() {
        signal("QUIT");
    }

    public synchronized void pause() {
        if (pauses++ == 0) {
            pause = beginOutage();
        }
        signal("STOP");
    }

    public synchronized void resume() {
        if (--pauses == 0) {
            signal("CONT");
            pause.complete(Outcome.OK);
        }
    }

    /** Records that the machine does not work properly, until the call is completed. */
    public Recorder.Call beginOutage() {
        return recorder.invoke(Operation.of(name, Type.OUTAGE));
    }

    private synchronized void beginDowntime() {
        if (process != null && isServing && !isDown()) {
            downtime.set(recorder.invoke(Operation.of(name, Type.DOWNTIME)));
        }
    }

    /** Also for a machine that has left the cluster, and is no longer missed. */
    void endDowntime() {
        Optional.ofNullable(downtime.getAndSet(null)).ifPresent(call -> call.complete(Outcome.OK));
    }

    /** Does not wait for a fault that is being injected. */
    boolean isDown() {
        return downtime.get() != null;
    }

    /** Does not wait for a fault that is being injected. */
    RunQueueDelays runQueueDelays() {
        return RunQueueDelays.of(processes());
    }

    synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Makes the next process that reaches this many changes to the disk die there. */
    public synchronized void setCrashPoint(int steps, boolean cutsPower) {
        crashCutsPower = cutsPower;
        faults.set(Setting.STEPS_TO_CRASH, steps);
    }

    /** Like {@link #setCrashPoint}, but counts from the next rename of a directory. */
    public synchronized void setCrashPointAfterMove(int steps, boolean cutsPower) {
        faults.set(Setting.AWAITS_MOVE, 1);
        setCrashPoint(steps, cutsPower);
    }

    /** Waits for the crash point, and removes it if it is not reached in time. */
    public void awaitCrashPoint(Duration timeout) {
        boolean _ = Time.await(timeout, () -> faults.get(Setting.STEPS_TO_CRASH) <= 0);
        faults.set(Setting.STEPS_TO_CRASH, 0);
        faults.set(Setting.AWAITS_MOVE, 0);
        supervise();
    }

    /** Restarts the service if it has exited, like an init system. */
    synchronized void supervise() {
        noticeExit();
        if (process == null && holds == 0 && pauses == 0 && Time.nowMicros() >= restartMicros) {
            note("start");
            endDowntime();
            isStopping = false;
            process = launch(command, log, log);
        }
    }

    private void noticeExit() {
        if (process == null || process.isAlive()) {
            return;
        }
        int status = process.exitValue();
        beginDowntime();
        process = null;
        if (!noticeCrash() && !isStopping) {
            restartMicros = Time.nowMicros() + Time.SECOND_MICROS;
            recorder.record(
                    Operation.of(name, Type.EXIT).value(status).detail("see " + log.getFileName()),
                    mayExit || (disk != null && disk.wasFullRecently()) ? Outcome.OK : Outcome.FAILED,
                    Time.nowMicros());
        }
    }

    /** Returns whether a process has died at the crash point since the last call. */
    private boolean noticeCrash() {
        long crashes = faults.get(Setting.CRASHES);
        if (crashes == crashesSeen) {
            return false;
        }
        crashesSeen = crashes;
        recorder.record(Operation.of(name, Type.CRASH_POINT));
        if (crashCutsPower) {
            note("power loss");
            disk().cutPower(this::killProcesses);
        }
        return true;
    }

    /** The result of a command. */
    record Completion(boolean isOk, String output, String errors) {}

    /** Runs a command on this machine, and returns its standard output if it succeeds. */
    Optional<String> execute(List<String> words) {
        return Optional.of(complete(words)).filter(Completion::isOk).map(Completion::output);
    }

    Completion complete(List<String> words) {
        note("$ " + String.join(" ", words));
        try {
            Path output = Files.createTempFile(diskDirectory.getParent(), name, ".out");
            Path errors = Files.createTempFile(diskDirectory.getParent(), name, ".err");
            Process running = launch(words, output, errors);
            if (!running.waitFor(COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                running.destroyForcibly().waitFor();
            }
            var result = new Completion(running.exitValue() == 0, Files.readString(output), Files.readString(errors));
            note("exit status " + running.exitValue() + ": " + (result.errors() + result.output()).strip());
            synchronized (this) {
                var _ = process == null && noticeCrash();
            }
            return result;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private Process launch(List<String> words, Path output, Path errors) {
        var builder = new ProcessBuilder(
                        Stream.concat(commandPrefix.stream(), words.stream()).toList())
                .directory(diskDirectory.getParent().toFile())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()));
        builder.environment().putAll(environment);
        builder.environment().putAll(faults.environment());
        try {
            return builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void killProcesses() {
        if (process == null) {
            return;
        }
        beginDowntime();
        if (process.isAlive()) {
            signal("STOP"); // so that it starts no more children
            note("SIGKILL");
        }
        List<ProcessHandle> all = processes();
        all.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
        boolean _ = Time.await(
                STOP_TIMEOUT, Duration.ofMillis(5), () -> all.stream().noneMatch(ProcessHandle::isAlive));
        process = null;
        crashesSeen = faults.get(Setting.CRASHES);
    }

    private List<ProcessHandle> processes() {
        return Stream.ofNullable(process)
                .flatMap(running -> Stream.concat(Stream.of(running.toHandle()), running.descendants()))
                .toList();
    }

    private void signal(String signal) {
        if (process != null) {
            List<Object> words = new ArrayList<>(List.of("sh", "-c", "kill -" + signal + " \"$@\"", "kill"));
            processes().forEach(each -> words.add(each.pid()));
            var _ = Shell.succeeds(words.toArray()); // some may have exited
        }
    }

    /** Deletes the data directory. The service must be down. */
    void wipe() {
        note("empty data directory");
        Shell.run("rm", "-rf", data());
        sync();
    }

    /** Makes the operator's own changes to the disk durable. */
    public void sync() {
        Shell.run("sync", "-f", diskDirectory);
    }

    /** Writes a line into the service's log. */
    public void note(String text) {
        try {
            String line = "---- " + LocalTime.now(ZoneOffset.UTC) + " " + text + "\n";
            Files.writeString(log, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
