package io.ternmq.checker.fault;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.testbed.DatabaseTarget;
import io.ternmq.checker.testbed.FaultLibrary.Setting;
import io.ternmq.checker.testbed.Machine;
import java.time.Duration;
import java.util.List;

/** Faults of processes and their clocks. */
final class ProcessFaults {
    /** The longest jump exceeds the default retention time. */
    private static final List<Duration> JUMPS =
            List.of(Duration.ofSeconds(3), Duration.ofMinutes(10), Duration.ofHours(100));

    private ProcessFaults() {}

    static void kill(Injection fault) {
        kill(fault, fault.server());
    }

    static void killClient(Injection fault) {
        kill(fault, fault.note(fault.oneOf(fault.target.restartableClients())));
    }

    private static void kill(Injection fault, Machine machine) {
        machine.kill();
        fault.healLater(machine::release);
    }

    static void restart(Injection fault) {
        Machine machine = fault.server();
        machine.stop();
        machine.release();
    }

    static void pause(Injection fault) {
        pause(fault, fault.server());
    }

    static void pauseClient(Injection fault) {
        pause(fault, fault.note(fault.oneOf(fault.target.clients())));
    }

    private static void pause(Injection fault, Machine machine) {
        machine.pause();
        fault.healLater(machine::resume);
    }

    /** Crashes a running server before an fsync or a rename, and again while it recovers. */
    static void crashPoint(Injection fault) {
        Machine machine = fault.server();
        for (int crash = 0; crash < 2; crash++) {
            machine.setCrashPoint(1 + fault.random.nextInt(crash == 0 ? 50 : 12), fault.random.nextBoolean());
            machine.awaitCrashPoint(Duration.ofSeconds(6));
        }
    }

    static void clockJump(Injection fault) {
        Machine machine = fault.server();
        // A database queue stores deadlines in the database's time, so a jump postpones them by its length.
        Duration jump = fault.target instanceof DatabaseTarget ? JUMPS.get(0) : fault.oneOf(JUMPS);
        long seconds =
                fault.note(fault.random.nextBoolean() ? jump : jump.negated()).toSeconds();
        Recorder.Call wrongClock = fault.testbed
                .recorder()
                .invoke(Operation.of(machine.name(), Type.CLOCK_JUMP).value(seconds));
        machine.faults().add(Setting.CLOCK_OFFSET_SECONDS, seconds);
        fault.healLater(() -> machine.faults().add(Setting.CLOCK_OFFSET_SECONDS, -seconds));
        wrongClock.complete(Outcome.OK);
    }
}
