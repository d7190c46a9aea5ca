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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JobsTest {
    private final ScheduledExecutorService threads = Executors.newSingleThreadScheduledExecutor();
    private final Jobs jobs = new Jobs(
            threads,
            () -> 0,
            () -> 1,
            () -> null,
            failure -> failure instanceof RejectedException rejected ? rejected.detail() : null,
            (text, failure) -> {},
            () -> {});
    private final AtomicInteger ends = new AtomicInteger();

    @AfterEach
    void close() {
        threads.shutdown();
    }

    @Test
    void aStepThatCrashesFailsTheJobWithItsReasonAndStillEndsIt() {
        JobAdmin.Job job = run(() -> {
            throw new IllegalStateException("broken step");
        });
        assertThat(job.state()).isEqualTo(JobAdmin.State.FAILED);
        assertThat(ends).as("the work saves its progress at the end").hasValue(1);
        assertThat(job.failures()).singleElement().asString().contains("broken step");
    }

    @Test
    void aRejectedStepFailsOnlyItself() {
        AtomicInteger steps = new AtomicInteger();
        JobAdmin.Job job = run(() -> {
            if (steps.incrementAndGet() == 1) {
                throw RejectedException.busy();
            }
            return steps.get() <= 3;
        });
        assertThat(job).extracting("state", "done", "failed").containsExactly(JobAdmin.State.DONE, 2L, 1L);
        assertThat(ends).hasValue(1);
    }

    private JobAdmin.Job run(BooleanSupplier step) {
        long id = jobs.start("test", "billing", 3, 1_000, null, new Jobs.Work() {
                    @Override
                    public boolean perform(long countMax, Consumer<String> done) {
                        boolean isPerformed = step.getAsBoolean();
                        if (isPerformed) {
                            done.accept("message");
                        }
                        return isPerformed;
                    }

                    @Override
                    public String rejectedSubject() {
                        return "message";
                    }

                    @Override
                    public void end() {
                        ends.incrementAndGet();
                    }
                })
                .id();
        return await().atMost(Duration.ofSeconds(25))
                .until(() -> jobs.get(id), job -> job.state() != JobAdmin.State.RUNNING);
    }
}
