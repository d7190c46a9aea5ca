package io.ternmq.log.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogFixture;
import org.junit.jupiter.api.Test;

/** What a command may bring at most is taken by a log, and is one entry that it reads again. */
class CommandLimitsTest {
    private static final CommandLimits LIMITS = new CommandLimits(1_000, 5_000);

    @Test
    void saysWhatIsTooLargeAndByHowMuch() {
        assertThat(LIMITS.messageProblem(1_000, 255)).isNull();
        assertThat(LIMITS.messageProblem(1_001, 0)).contains("1001 bytes").contains("at most 1000");
        assertThat(LIMITS.messageProblem(1, 256)).contains("keys: 256").contains("at most 255");
        assertThat(LIMITS.controlProblem(1_000)).isNull();
        assertThat(LIMITS.controlProblem(1_001)).contains("1001 bytes");
        assertThat(LIMITS.commandProblem(5_000)).isNull();
        assertThat(LIMITS.commandProblem(5_001)).contains("5001 bytes").contains("at most 5000");
    }

    @Test
    void theLargestCommandsAreTakenOneBehindTheOther() {
        LogFixture fixture = new LogFixture(1);
        fixture.settings = fixture.settings.withLimits(1_024, 64 * 1_024);
        fixture.open();
        CommandLimits limits = fixture.log.limits();
        fixture.records.make(7, Long.BYTES);
        long[] keys = new long[CommandLimits.KEYS_MAX];
        long bytes = CommandLimits.messageBytes(fixture.records.length(), keys.length);
        long count = limits.commandBytesMax() / bytes;
        fixture.log.beginBatch(fixture.clock.time());
        for (int command = 0; command < 3; command++) {
            fixture.log.beginCommand();
            for (long i = 0; i < count; i++) {
                var _ = fixture.log.appendMessage(
                        fixture.records.buffer(), 0, fixture.records.length(), 1, 0, keys, keys.length);
            }
            fixture.log.endCommand();
        }
        fixture.commit();
        fixture.crash().open();
        assertThat(fixture.messages(1)).hasSize((int) (3 * count));
        assertThat(fixture.reports).isEmpty();
    }
}
