package io.ternmq.checker.testbed;

import java.util.List;
import java.util.Random;

/** A {@code file:} queue inside the first application. */
public final class FileTarget implements Target {
    private final Testbed testbed;
    private final Applications applications;
    private final Machine machine;
    private final Version firstVersion;

    public FileTarget(Testbed testbed, Applications applications, Version version) {
        this.testbed = testbed;
        this.applications = applications;
        machine = applications.first();
        firstVersion = version;
        install(machine, version);
    }

    public Version firstVersion() {
        return firstVersion;
    }

    @Override
    public void start() {
        testbed.lead(machine);
        machine.release();
    }

    @Override
    public List<Machine> servers() {
        return List.of(machine);
    }

    @Override
    public List<Machine> clients() {
        return List.of();
    }

    @Override
    public List<Machine> restartableClients() {
        return List.of();
    }

    @Override
    public Machine leader(Random random) {
        return machine;
    }

    @Override
    public List<Machine> upgradeOrder() {
        return servers();
    }

    @Override
    public void install(Machine upgraded, Version version) {
        applications.install(upgraded, version, "file:" + machine.data(), List.of());
    }

    @Override
    public void recordLogSizes() {
        new NodeFiles(machine, 0).recordLogSize(testbed.recorder());
    }
}
