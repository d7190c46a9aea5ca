package io.ternmq.checker.fault;

import io.ternmq.checker.history.Time;
import io.ternmq.checker.testbed.Disk;
import io.ternmq.checker.testbed.FaultLibrary;
import io.ternmq.checker.testbed.FaultLibrary.Setting;
import io.ternmq.checker.testbed.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Disks that stall, fill up or lose their cache. */
final class DiskFaults {
    private DiskFaults() {}

    static void stall(Injection fault) {
        boolean isRaftOnly = fault.target.servers().size() > 1 && fault.random.nextBoolean();
        add(fault, fault.note(isRaftOnly ? Setting.STALLS_RAFT_LOG : Setting.STALLS_DISK), 1);
    }

    static void slowDown(Injection fault) {
        add(fault, Setting.FSYNC_DELAY_MS, 50 + fault.random.nextInt(400));
    }

    private static void add(Injection fault, Setting setting, long value) {
        FaultLibrary library = fault.impair(fault.server()).faults();
        library.add(setting, value);
        fault.healLater(() -> library.add(setting, -value));
    }

    /** Also takes the space that the server frees meanwhile. */
    static void fill(Injection fault) {
        Disk disk = fault.impair(fault.server()).disk();
        boolean _ = Time.await(fault.duration, Duration.ofMillis(500), () -> {
            disk.fill();
            return false;
        });
        disk.free();
    }

    /** Hits one server, and each of the others with a chance of one half, at the same moment. */
    static void cutPower(Injection fault) {
        Machine first = fault.server();
        List<Machine> victims = new ArrayList<>(List.of(first));
        fault.serversExcept(first).stream()
                .filter(other -> fault.random.nextBoolean())
                .forEach(other -> victims.add(fault.note(other)));
        victims.forEach(Machine::pause);
        victims.forEach(Machine::cutPower);
        victims.forEach(Machine::resume);
        fault.healLater(() -> victims.forEach(Machine::release));
    }
}
