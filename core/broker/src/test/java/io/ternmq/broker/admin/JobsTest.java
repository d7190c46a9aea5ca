package io.ternmq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.common.Jobs;
import io.ternmq.protocol.request.RejectedException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JobsTest {
    private final ScheduledExecutorService threads = Executors.newSingleThreadScheduledExecutor();
    private final Jobs jobs = new Jobs(threads, () -> 0, () -> 1, () -> null, (text, failure) -> {}, () -> {});
    private final AtomicInteger steps = new AtomicInteger();

    @AfterEach
    void close() {
        threads.shutdown();
    }

    @Test
    void aStepThatCrashesFailsTheJobWithItsReason() {
        JobAdmin.Job job = run((countMax, outcomes) -> {
            throw new IllegalStateException("broken step");
        });

        assertThat(job.state()).isEqualTo(JobAdmin.State.FAILED);
        assertThat(job.failures()).singleElement().asString().contains("broken step");
    }

    @Test
    void aJobWaitsWhileTheQueueIsBusy() {
        JobAdmin.Job job = run((countMax, outcomes) -> {
            if (steps.incrementAndGet() == 1) {
                throw RejectedException.busy().toAdminException();
            }
            outcomes.accept("message", null);
            return steps.get() < 3;
        });

        assertThat(job).extracting("state", "done", "failed").containsExactly(JobAdmin.State.DONE, 2L, 0L);
    }

    @Test
    void aFailureIsNamedHoweverManyStepsHaveSucceededBefore() {
        JobAdmin.Job job = run((countMax, outcomes) -> {
            outcomes.accept("m" + steps.incrementAndGet(), steps.get() == 1_500 ? "too large" : null);
            return steps.get() < 2_000;
        });

        assertThat(job).extracting("state", "done", "failed").containsExactly(JobAdmin.State.DONE, 1_999L, 1L);
        assertThat(jobs.outcomes(job.id())).contains(new JobAdmin.StepOutcome("m1500", "too large", null));
    }

    private JobAdmin.Job run(Jobs.Work work) {
        long id = jobs.start("test", "billing", 3, 100_000, null, work).id();
        return await().atMost(Duration.ofSeconds(25))
                .until(() -> jobs.get(id), job -> job.state() != JobAdmin.State.RUNNING);
    }
}
