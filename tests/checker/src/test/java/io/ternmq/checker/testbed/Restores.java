package io.ternmq.checker.testbed;

import io.ternmq.checker.client.AdminClient.Stored;
import io.ternmq.checker.client.DataDirectory;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.client.RestClient;
import io.ternmq.checker.history.History;
import io.ternmq.checker.history.HistoryReader;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.testbed.Backups.Backup;
import io.ternmq.checker.testbed.Backups.Range;
import io.ternmq.checker.testbed.Machine.Completion;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Restores from the run's {@link Backups}, and records what each restore holds. The operator's machine always has the
 * right time. Not thread-safe.
 */
public final class Restores {
    /** The log's timestamps are in milliseconds. */
    private static final long PRECISION_MICROS = 5_000;
    /** A server measures a step of its clock only so exactly. */
    private static final long PRECISION_AFTER_JUMP_MICROS = 200_000;

    private static final int RECOVERY_ATTEMPTS = 4;

    private final ServerTarget target;
    private final Testbed testbed;
    private final Backups backups;
    private final Random random;

    /** A restore point, and the options that select it. */
    private record Point(long fromMicros, long toMicros, List<Object> options) {}

    public Restores(ServerTarget target, Random random) {
        this.target = target;
        this.testbed = target.testbed();
        this.backups = target.backups();
        this.random = random;
    }

    /** Restores a time of any history into a new directory. Half of the time, that is just before a removal. */
    public void toPointInTime() {
        var _ = backups.extend();
        List<Range> ranges = backups.ranges();
        Range range = ranges.get(random.nextInt(ranges.size()));
        List<Operation> removals = removals(range);
        long micros = removals.isEmpty() || random.nextBoolean()
                ? range.randomMicros(random)
                : justBefore(removals.get(random.nextInt(removals.size())));
        Path directory = testbed.scratch().resolve("restored");
        if (restore(at(range, micros), directory)) {
            Shell.run("rm", "-rf", directory);
        }
    }

    /** Undoes a purge or a deletion, by recovering the topic into the running servers under another name. */
    public void recoverTopic() {
        Range range = backups.extend();
        List<Operation> removals = removals(range);
        if (removals.isEmpty()) {
            return;
        }
        Operation removal = removals.get(random.nextInt(removals.size()));
        Point point = at(range, justBefore(removal));
        String name = "recovered-" + Time.nowMicros();
        Object[] options = {
            "--topic", removal.topic(), "--as", name, "--work-dir", testbed.scratch(), "--connect", target.address()
        };
        Completion completion = run(point, options);
        for (int i = 1; i < RECOVERY_ATTEMPTS && !completion.isOk(); i++) {
            Testbed.insist("reach the servers", target::isInSync);
            completion = run(point, options);
        }
        if (completion.isOk()) {
            RestClient client = target.restClient(target.servers());
            recordMessages(name, removal.topic(), Loop.untilResult(name, () -> client.read(name)));
        }
        record(Operation.of("operator", Type.RESTORE).key(name).topic(removal.topic()), point, completion);
    }

    /** Loses all disks some time after a backup, and goes on from that backup or from an earlier time. */
    public void afterLostDisks() {
        Range range = backups.extend();
        Backup last = backups.take();
        Time.letPass(Duration.ofMillis(random.nextInt(3_000)));
        Network.Cut cut = testbed.network().separate(target.clients(), target.hosts());
        target.members().forEach(Machine::kill);
        Machine first = target.members().get(0);
        if (random.nextBoolean()) {
            backUpEmptyServers();
        }
        Path directory = testbed.scratch().resolve("restored");
        Point point = at(range, range.randomMicros(random));
        if (random.nextBoolean() || !restore(point, directory)) {
            // Without --history, a restore from several histories must fail rather than choose.
            point = new Point(last.startMicros(), last.endMicros(), List.of());
            if (!run(point, "--data", directory).isOk()) {
                point = new Point(last.startMicros(), last.endMicros(), List.of("--history", last.history()));
            }
            Shell.run("rm", "-rf", directory);
            if (!restore(point, directory)) {
                throw new IllegalStateException("the newest backup cannot be restored; see operator.log");
            }
        }
        Shell.run("rm", "-rf", directory);
        first.wipe();
        if (!run(point, "--data", first.data(), "--hold", "1s").isOk()) {
            throw new IllegalStateException("a restore cannot be repeated; see operator.log");
        }
        testbed.recorder().record(Operation.of("operator", Type.LOST_COMMITS), Outcome.OK, point.fromMicros());
        cut.heal();
        new Procedures(target, random).foundAround(first);
    }

    /** The machines return with empty disks, and the scheduled backup runs. That must not bury the good ones. */
    private void backUpEmptyServers() {
        List<Machine> members = target.members();
        for (Machine machine : members) {
            machine.wipe();
            target.bootstrap(machine, members);
            machine.release();
        }
        Testbed.insist("start the empty servers", () -> members.stream().allMatch(target::responds));
        var _ = backups.attempt();
        members.forEach(Machine::kill);
    }

    private History history() {
        return new HistoryReader(testbed.output()).read();
    }

    private List<Operation> removals(Range range) {
        return history().stream(Type.PURGE, Type.DELETE_TOPIC)
                .filter(Operation::isOk)
                .filter(removal -> justBefore(removal) > range.fromMicros() && removal.endMicros() < range.toMicros())
                .toList();
    }

    private static long justBefore(Operation removal) {
        return removal.startMicros() - 2 * PRECISION_AFTER_JUMP_MICROS;
    }

    private Point at(Range range, long micros) {
        Instant time = Instant.now().minus(Time.nowMicros() - micros, ChronoUnit.MICROS);
        long precision = history().all(Type.CLOCK_JUMP).isEmpty() ? PRECISION_MICROS : PRECISION_AFTER_JUMP_MICROS;
        return new Point(
                micros - precision,
                micros + precision,
                List.of("--history", range.history(), "--until", time.truncatedTo(ChronoUnit.MILLIS)));
    }

    private Completion run(Point point, Object... options) {
        List<Object> words = new ArrayList<>(List.of("restore", backups.destination()));
        words.addAll(point.options());
        words.addAll(List.of(options));
        return target.operate(words);
    }

    /** Returns whether it succeeded. Reading the directory changes it. */
    private boolean restore(Point point, Path directory) {
        String key = "restore-" + Time.nowMicros();
        Completion completion = run(point, "--data", directory);
        for (int shard = 0; completion.isOk() && shard < target.layout().shards(); shard++) {
            DataDirectory.read(NodeFiles.root(directory, shard))
                    .forEach((topic, messages) -> recordMessages(key, topic, messages));
        }
        record(Operation.of("operator", Type.RESTORE).key(key), point, completion);
        return completion.isOk();
    }

    private void recordMessages(String key, String topic, List<Stored> messages) {
        for (Stored message : messages) {
            if (message.isScheduled()) {
                continue;
            }
            testbed.recorder()
                    .record(Operation.of("operator", Type.RESTORED)
                            .key(key)
                            .topic(topic)
                            .id(message.id())
                            .fields(message.fields()));
        }
    }

    private void record(Operation.Builder restore, Point point, Completion completion) {
        testbed.recorder()
                .record(
                        restore.detail(completion.isOk() ? point.options().toString() : completion.errors()),
                        completion.isOk() ? Outcome.OK : Outcome.FAILED,
                        point.fromMicros(),
                        point.toMicros());
    }
}
