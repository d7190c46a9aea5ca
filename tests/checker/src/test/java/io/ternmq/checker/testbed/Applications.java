package io.ternmq.checker.testbed;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The two machines that run the workloads. */
public final class Applications {
    private final Testbed testbed;
    private final Program program;
    private final Optional<Version> released;
    private final Machine first;
    private final Machine second;

    /** What runs on them. Targets know no more about workloads than this. */
    public interface Program {
        /**
         * Returns the main class and its arguments.
         *
         * @param number 1 or 2
         * @param address for the Java API
         * @param hosts for the other protocols
         */
        List<String> mainClassAndArguments(int number, String address, List<String> hosts);
    }

    /** @param released the version on which they start, if that is not the target's choice */
    public Applications(Testbed testbed, Program program, Optional<Version> released) {
        this.released = released;
        this.testbed = testbed;
        this.program = program;
        first = testbed.add("app1", 2);
        second = testbed.add("app2", 3);
    }

    Machine first() {
        return first;
    }

    Optional<Version> released() {
        return released;
    }

    List<Machine> both() {
        return List.of(first, second);
    }

    void install(Machine machine, Version version, String address, List<Machine> servers) {
        List<String> hosts = servers.stream().map(Machine::address).toList();
        machine.install(
                java(testbed, version, program.mainClassAndArguments(machine.equals(first) ? 1 : 2, address, hosts)));
    }

    /** Returns the command that runs a program with this version's libraries. */
    static List<String> java(Testbed testbed, Version version, List<String> mainClassAndArguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(Testbed.JVM_OPTIONS);
        command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED"));
        // RocketMQ's clients write their logs there.
        command.addAll(List.of("-Duser.home=" + testbed.output(), "-Drocketmq.log.level=WARN"));
        // A killed process leaves the native libraries that its codecs have unpacked.
        command.add("-Djava.io.tmpdir=" + testbed.scratch());
        command.addAll(List.of("-cp", version.classPath()));
        command.addAll(mainClassAndArguments);
        return command;
    }

    void start(Version version, String address, List<Machine> servers) {
        for (Machine machine : both()) {
            install(machine, released.orElse(version), address, servers);
            machine.release();
        }
    }
}
