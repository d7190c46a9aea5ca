package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.JobRequest.Action;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.timer.JobRule;
import io.ternmq.shard.timer.TimerRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class JobTest {
    private static final String TOPIC = "orders";
    private static final long HOUR_MS = 3_600_000;

    /** They reach every level of the timing wheel. */
    private static final long[] DELAYS_MS = {1, 700, 5_000, HOUR_MS, 3 * HOUR_MS, 1_000 * HOUR_MS};

    private static final LogSettings SETTINGS = LogSettings.defaults().withSizes(262_144, 16_384, 4_096);
    private static final Map<String, String> WINDOW = Map.of("deduplication.window", "7d");

    private final FaultyDisk disk = new FaultyDisk(1);
    private ShardFixture shard = new ShardFixture(disk::root, SETTINGS);

    private record Job(String body, long dueMs, long sinceMs) {}

    JobTest() {
        shard.topic(TOPIC, 1);
    }

    @AfterEach
    void close() {
        shard.close();
    }

    /** The request id is also the body. */
    private JobOutcome run(JobRequest request, long delayMs) {
        return run(request, request.requestId(), delayMs);
    }

    /** @param body also the message id */
    private JobOutcome run(JobRequest request, String body, long delayMs) {
        return run(SendOptions.of(request), body, delayMs);
    }

    private JobOutcome run(SendOptions options, String body, long delayMs) {
        JobRequest request = Objects.requireNonNull(options.job());
        Topic topic = Objects.requireNonNull(shard.shard().catalog().topic(TOPIC));
        if (request.isCancel()) {
            return shard.ask(outcome -> JobRule.cancel(topic, options, outcome));
        }
        Map<String, String> properties =
                new HashMap<>(Map.of(PropertyNames.UNIQUE_KEY, body, PropertyNames.JOB_KEY, request.key()));
        TimerRule.addDestination(properties, TOPIC, 0, shard.clock.time() + delayMs);
        var rule = new JobRule(topic, options, body);
        var sent = new ShardFixture.Sent(rule, topic.queueNo(0), shard.message(Names.TIMER_TOPIC, 0, body, properties));
        assertThat(shard.shard().submit(sent)).isTrue();
        shard.work();
        assertThat(sent.stored).isTrue();
        return rule.outcome();
    }

    private int entries() {
        return shard.ask(outcome ->
                StateCommand.write(outcome, decision -> decision.state().jobs().count()));
    }

    static LongStream seeds() {
        return Seeds.range(6);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void outcomesAndDeliveriesAreExactThroughRetriesAndCrashes(long seed) {
        var random = new Random(seed);
        Map<String, Job> pending = new HashMap<>();
        List<String> delivered = new ArrayList<>();
        Map<JobRequest, JobOutcome> recent = new LinkedHashMap<>();
        for (int step = 0; step < 200; step++) {
            long nowMs = shard.clock.time();
            long delayMs = DELAYS_MS[random.nextInt(DELAYS_MS.length)];
            long waitMsMax = random.nextInt(3) == 0 ? DELAYS_MS[random.nextInt(DELAYS_MS.length)] : 0;
            Action action = List.of(Action.REPLACE, Action.REPLACE, Action.SKIP, Action.CANCEL)
                    .get(random.nextInt(4));
            var request = new JobRequest(action, "key" + random.nextInt(6), waitMsMax, "m" + step);
            Job before = pending.get(request.key());
            JobOutcome expected = JobOutcome.SKIPPED;
            if (action == Action.CANCEL) {
                expected = pending.remove(request.key()) == null ? JobOutcome.NOT_PENDING : JobOutcome.CANCELLED;
            } else if (before == null || action == Action.REPLACE) {
                expected = before == null ? JobOutcome.ADDED : JobOutcome.REPLACED;
                long sinceMs = before == null ? nowMs : before.sinceMs;
                long dueMs = Math.min(nowMs + delayMs, waitMsMax == 0 ? Long.MAX_VALUE : sinceMs + waitMsMax);
                pending.put(request.key(), new Job("m" + step, dueMs, sinceMs));
            }
            assertThat(run(request, delayMs)).as("%s", request).isEqualTo(expected);
            recent.put(request, expected);
            shard.maintain();
            if (random.nextInt(10) == 0) {
                shard.restartRandomly(random, disk);
                recent.forEach((retried, first) ->
                        assertThat(run(retried, 1)).as("again %s", retried).isEqualTo(first));
            }
            if (random.nextInt(5) == 0) {
                shard.advance(DELAYS_MS[random.nextInt(DELAYS_MS.length - 1)] - random.nextInt(2));
                recent.clear();
            }
            pending.values().removeIf(job -> job.dueMs <= shard.clock.time() && delivered.add(job.body));
            assertThat(shard.read(TOPIC)).as("step %s", step).containsExactlyInAnyOrderElementsOf(delivered);
        }
        shard.advance(2_000 * HOUR_MS);
        assertThat(shard.pendingTimers()).isEmpty();
        assertThat(entries()).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anIdIsTakenWhileItsJobIsPendingOrFiredAndARepeatChangesNothing(long seed) {
        shard.ask(ShardFixture.put(TOPIC, 1, WINDOW));
        var random = new Random(seed);
        record Decided(JobRequest request, String id, JobOutcome outcome) {}
        List<Decided> history = new ArrayList<>();
        List<String> delivered = new ArrayList<>();
        Job pending = null;
        for (int step = 0; step < 80; step++) {
            var request = new JobRequest(random.nextInt(4) == 0 ? Action.CANCEL : Action.REPLACE, "doc", 0, "r" + step);
            String id = "m" + (step / 8 + random.nextInt(3));
            long delayMs = DELAYS_MS[random.nextInt(DELAYS_MS.length - 1)];
            boolean isTaken = delivered.contains(id) || (pending != null && pending.body.equals(id));
            JobOutcome expected =
                    isTaken && !request.isCancel() ? JobOutcome.SKIPPED : request.outcome(pending != null);
            if (expected != JobOutcome.SKIPPED) {
                pending = request.isCancel() ? null : new Job(id, shard.clock.time() + delayMs, 0);
            }
            assertThat(run(request, id, delayMs)).as("%s of %s", request, id).isEqualTo(expected);
            history.add(new Decided(request, id, expected));

            shard.maintain();
            if (random.nextInt(6) == 0) {
                shard.restartRandomly(random, disk);
            }
            if (random.nextInt(4) == 0) {
                shard.advance(DELAYS_MS[random.nextInt(DELAYS_MS.length - 1)] - random.nextInt(2));
            }
            Decided repeated = history.get(random.nextInt(history.size()));
            assertThat(run(repeated.request, repeated.id, 1)).as("%s", repeated).isEqualTo(repeated.outcome);
            if (pending != null && pending.dueMs <= shard.clock.time()) {
                delivered.add(pending.body);
                pending = null;
            }
            assertThat(shard.read(TOPIC)).as("step %s", step).isEqualTo(delivered);
        }
        shard.advance(2_000 * HOUR_MS);
        assertThat(entries()).isZero();
    }

    @Test
    void aStreamOfReplacementsDeliversOneJobForEachLongestWait() {
        for (int second = 0; second < 20; second++) {
            run(new JobRequest(Action.REPLACE, "doc", 10_000, "m" + second), 2_000);
            shard.advance(1_000);
        }
        assertThat(shard.read(TOPIC)).containsExactly("m9", "m19");
    }

    @Test
    void aTimerThatOnlyHasThePropertyDoesNotEndTheJob() {
        run(new JobRequest(Action.REPLACE, "doc", 0, "job"), HOUR_MS);
        shard.sendTimed(TOPIC, 0, "copy", shard.clock.time() + 1, Map.of(PropertyNames.JOB_KEY, "doc"));
        shard.advance(1_000);

        assertThat(run(new JobRequest(Action.CANCEL, "doc", 0, ""), 0)).isEqualTo(JobOutcome.CANCELLED);
    }

    @Test
    void anAttemptThatIsLateByManyMinutesDoesNotBringACancelledJobBack() {
        var request = new JobRequest(Action.REPLACE, "doc", 0, "call");
        String wire = new SendOptions(request, "", true, List.of()).format();
        run(SendOptions.parse(request, wire), "id", HOUR_MS);
        run(new JobRequest(Action.CANCEL, "doc", 0, ""), 0);
        shard.advance(HOUR_MS / 2);

        run(request, "id", HOUR_MS);

        shard.advance(2 * HOUR_MS);
        assertThat(shard.read(TOPIC)).isEmpty();
        assertThat(entries()).isZero();
    }

    @Test
    void deletingATopicFreesItsKeys() {
        run(new JobRequest(Action.REPLACE, "doc", 0, "old"), HOUR_MS);
        shard.restart();
        shard.<Boolean>ask(outcome -> StateCommands.deleteTopic(TOPIC, outcome));
        disk.kill();
        shard.reopenAfterCrash();

        assertThat(entries()).isZero();
    }
}
