package io.ternmq.checker;

import io.ternmq.checker.fault.Injection;
import io.ternmq.checker.fault.Schedule;
import io.ternmq.checker.fault.Setup;
import io.ternmq.checker.history.History;
import io.ternmq.checker.history.HistoryReader;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.rule.Goal;
import io.ternmq.checker.rule.Recovery;
import io.ternmq.checker.rule.Rule;
import io.ternmq.checker.rule.TransactionCoverage;
import io.ternmq.checker.rule.Violation;
import io.ternmq.checker.testbed.Applications;
import io.ternmq.checker.testbed.Machine;
import io.ternmq.checker.testbed.OutboxSite;
import io.ternmq.checker.testbed.Target;
import io.ternmq.checker.testbed.Testbed;
import io.ternmq.checker.testbed.Version;
import io.ternmq.checker.workload.Application;
import io.ternmq.checker.workload.OutboxSender;
import io.ternmq.checker.workload.Phase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** One scenario, in a process that {@link Sandbox} starts. It prints a report, and exits with 0 if all rules hold. */
final class Run {
    private static final String NEVER_RESUMED = "never resumed: ";

    /** Longer than the rule allows, so that the report tells a slow recovery from none. */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);
    /** After a crash, a message can arrive a minute late. Disk space can take two minutes to return. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(150);

    /** Three shards take about two minutes to fill more segments than they may keep. */
    private static final Duration GOAL_TIMEOUT = Duration.ofMinutes(3);

    private static final Duration QUIET_START = Duration.ofSeconds(8);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final Scenario scenario;
    private final Path output;
    private final Recorder recorder;
    private final HistoryReader reader;
    private final Testbed testbed;
    private final Target target;
    private final Optional<OutboxSite> outbox;
    private final Version current = Sandbox.current();

    private Run(Scenario scenario, Path scratch, Path output) throws IOException {
        this.scenario = scenario;
        this.output = output;
        recorder = new Recorder(output, "run");
        reader = new HistoryReader(output);
        testbed = new Testbed(
                scratch,
                output,
                recorder,
                scenario.jvm(),
                scenario.disks(),
                scenario.target().isCrowded());
        outbox = scenario.target()
                .database()
                .filter(kind -> scenario.target().hasOutbox())
                .map(kind -> new OutboxSite(testbed, kind, current, new OutboxSenders(output)));
        Version first = scenario.upgrades() ? Sandbox.released() : current;
        boolean upgradesApplications = outbox.isPresent() && scenario.upgrades();
        var random = new Random(Long.hashCode(scenario.seed() * 0x9E3779B97F4A7C15L));
        target = scenario.target()
                .create(
                        testbed,
                        new Applications(
                                testbed, this::application, Optional.of(first).filter(any -> upgradesApplications)),
                        scenario.needs(),
                        first,
                        current,
                        random);
    }

    private record OutboxSenders(Path output) implements OutboxSite.Senders {
        @Override
        public List<String> secondApplication(String address, String url) {
            return OutboxSender.Role.SECOND_APPLICATION.program(output, address, url);
        }

        @Override
        public List<String> withWrongSecret(String address, String url) {
            return OutboxSender.Role.WRONG_SECRET.program(output, address, url);
        }
    }

    /** The arguments are a scratch directory, the output directory, and the scenario. */
    public static void main(String[] arguments) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        var options = new Options(List.of(arguments).subList(2, arguments.length));
        Scenario scenario = options.scenario(
                options.targets().get(0), options.number("--seed").orElseThrow());
        var report = new Report(scenario);
        var run = new Run(scenario, Path.of(arguments[0]), Path.of(arguments[1]));
        boolean passed = false;
        try {
            Map<Rule, List<Violation>> violations = run.play();
            passed = violations.isEmpty();
            report.print(run.reader.read(), violations);
        } catch (RuntimeException e) {
            History history = run.reader.read();
            report.print(history, Rule.checkSafety(history));
            e.printStackTrace();
        }
        if (!passed && scenario.target().setup != Setup.DATABASE) {
            run.target.servers().forEach(Machine::dumpThreads);
            Time.letPass(Duration.ofSeconds(2));
        }
        System.exit(passed ? 0 : 1);
    }

    private List<String> application(int number, String address, List<String> hosts) {
        var settings = new Application.Settings(
                number,
                output,
                scenario.seed(),
                address,
                hosts,
                scenario.workloads(),
                scenario.loadPercent(),
                outbox.map(OutboxSite::url).orElse(""),
                scenario.target() == Deployment.GROWTH);
        List<String> words = new ArrayList<>(List.of(Application.class.getName()));
        words.addAll(settings.arguments());
        return words;
    }

    private Map<Rule, List<Violation>> play() {
        scenario.goals()
                .forEach(goal -> recorder.record(Operation.of("run", Type.GOAL).key(goal.name())));
        outbox.ifPresent(OutboxSite::start);
        target.start();
        if (!scenario.upgrades() && scenario.target().hasSecondApplication()) {
            outbox.ifPresent(OutboxSite::startSecondApplication);
        }
        awaitWorkloads();
        List<Schedule.Round> rounds = new ArrayList<>(scenario.schedule().rounds());
        List<Schedule.Round> spare = new ArrayList<>(scenario.spareRounds());
        while (!rounds.isEmpty()) {
            boolean isStalled = play(rounds.remove(0));
            if (scenario.upgrades() && !Phase.FINALIZING.hasBegun(output)) {
                outbox.ifPresent(OutboxSite::startSecondApplication);
            }
            Phase.FINALIZING.begin(output);
            target.recordLogSizes();
            History history = reader.read();
            Map<Rule, List<Violation>> violations = Rule.checkSafety(history);
            if (isStalled ? !violations.isEmpty() : !isAtMostLate(violations)) {
                return violations;
            }
            if (rounds.isEmpty() && !spare.isEmpty() && TransactionCoverage.lacksTransfers(history)) {
                rounds.add(spare.remove(0));
            }
        }
        target.backUpFreedSegments(); // the last fault may have been a restore, which leaves a server without a backup
        boolean _ = Time.await(GOAL_TIMEOUT, POLL_INTERVAL, this::hasReachedGoals);
        return drain();
    }

    /** A late recovery fails the run without ending it, because it would otherwise hide a loss. */
    private static boolean isAtMostLate(Map<Rule, List<Violation>> violations) {
        return violations.keySet().stream().allMatch(rule -> rule == Rule.RECOVERY);
    }

    private boolean hasReachedGoals() {
        target.recordLogSizes();
        History history = reader.read();
        return TransactionCoverage.missingSteps(history).isEmpty()
                && Goal.missing(history).isEmpty();
    }

    /** Returns whether something has not resumed by the timeout. */
    private boolean play(Schedule.Round round) {
        inject(round);
        Recorder.Call recovery = recorder.invoke(Operation.of("run", Type.RECOVERY));
        if (!round.awaitsRecovery()) {
            Time.letPass(round.pause());
            recovery.complete(Outcome.UNKNOWN);
            return false;
        }
        String last = awaitRecovery();
        recovery.operation().detail(last);
        recovery.complete(Outcome.OK);
        compareReplicasDuring(round.pause());
        return last.startsWith(NEVER_RESUMED);
    }

    private void compareReplicasDuring(Duration pause) {
        long startNanos = System.nanoTime();
        target.compareReplicas();
        Time.letPass(pause.minusNanos(System.nanoTime() - startNanos));
    }

    private void awaitWorkloads() {
        int applications = Math.max(1, Math.min(2, target.clients().size()));
        boolean _ = Time.await(RECOVERY_TIMEOUT, POLL_INTERVAL, () -> {
            History history = reader.read();
            return history.all(Type.STARTED).size() >= applications
                    || history.stream(Type.EXIT).anyMatch(Operation::isFailed);
        });
        if (reader.read().all(Type.STARTED).size() < applications) {
            throw new IllegalStateException("the applications did not start; see their logs");
        }
        String last = awaitRecovery();
        if (last.startsWith(NEVER_RESUMED)) {
            throw new IllegalStateException("the workloads did not start; " + last);
        }
        Time.letPass(QUIET_START);
        target.compareReplicas();
    }

    private void inject(Schedule.Round round) {
        CompletableFuture.allOf(round.entries().stream()
                        .map(entry -> Testbed.start(entry.fault().name(), () -> inject(entry)))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    private void inject(Schedule.Entry entry) {
        Time.letPass(entry.delay());
        var injection = new Injection(testbed, target, outbox, current, entry);
        Recorder.Call call = recorder.invoke(Operation.of("run", Type.FAULT).key(Scenario.text(entry.fault())));
        entry.fault().inject(injection);
        call.operation().detail(injection.description());
        call.complete(Outcome.OK);
    }

    /** Returns what resumed last, for the report. */
    private String awaitRecovery() {
        long fromMicros = Time.nowMicros();
        long deadlineMicros = fromMicros + Time.micros(RECOVERY_TIMEOUT);
        Set<String> last = Set.of();
        boolean isInSync = false;
        while (Time.nowMicros() < deadlineMicros) {
            if (!isInSync && target.isInSync()) {
                isInSync = true;
                recorder.record(Operation.of("run", Type.IN_SYNC));
            }
            Set<String> stalled = Recovery.stalled(reader.read(), fromMicros, Operation.NEVER);
            if (stalled.isEmpty()) {
                return "last to resume: " + last;
            }
            last = stalled;
            Time.letPass(POLL_INTERVAL);
        }
        return NEVER_RESUMED + last;
    }

    private List<String> lastingProblems(History history) {
        List<String> lasting = new ArrayList<>();
        if (!history.all(Type.CLOCK_JUMP).isEmpty()) {
            lasting.add("clock-behind"); // the log's time never goes back
        }
        if (scenario.target() == Deployment.BACKUPS || scenario.needs().runningBackups()) {
            lasting.add("backup-failed"); // until the next backup, which no recovery takes
        }
        return lasting;
    }

    /** Stops the senders, and reads all topics until every message has arrived everywhere. */
    private Map<Rule, List<Violation>> drain() {
        Phase.DRAINING.begin(output);
        Time.letPass(Duration.ofSeconds(3));
        Phase.READING.begin(output);
        long deadlineMicros = Time.nowMicros() + Time.micros(DRAIN_TIMEOUT);
        while (true) {
            long readMicros = Time.nowMicros();
            boolean hasRead = Time.await(
                    DRAIN_TIMEOUT,
                    POLL_INTERVAL,
                    () -> reader.read().stream(Type.ALL_READ).anyMatch(read -> read.startMicros() > readMicros));
            if (!hasRead) {
                throw new IllegalStateException("the topics cannot be read; see app1.log");
            }
            target.recordLogSizes();
            History history = reader.read();
            Map<Rule, List<Violation>> violations = Rule.checkAll(history);
            if (isAtMostLate(violations)) {
                target.compareReplicas();
                target.awaitNoProblems(lastingProblems(history));
                return Rule.checkSafety(reader.read());
            }
            Map<Rule, List<Violation>> safety = Rule.checkSafety(history);
            if (!isAtMostLate(safety)) {
                return safety; // the other rules may only be waiting for a delivery
            }
            if (Time.nowMicros() > deadlineMicros) {
                return violations;
            }
        }
    }
}
