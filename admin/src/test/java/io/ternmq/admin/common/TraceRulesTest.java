package io.ternmq.admin.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.MessageTrace.Failure;
import io.ternmq.admin.MessageTrace.GroupTrace;
import io.ternmq.admin.MessageTrace.Report;
import io.ternmq.admin.MessageTrace.Standing;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.OffsetAdmin.Given;
import io.ternmq.admin.OffsetAdmin.LeaseState;
import io.ternmq.admin.common.TraceRules.Copy;
import io.ternmq.admin.common.TraceRules.Progress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TraceRulesTest implements TraceRules.Storage {
    private static final Progress UNDELIVERED = new Progress(false, null);
    private static final Progress ACKNOWLEDGED = new Progress(true, null);

    private final MessageView message = stored("orders", 10, 0);
    private final List<Copy> copies = new ArrayList<>();
    private final List<Copy> copiesDuringTrace = new ArrayList<>();
    private final Map<String, Progress> progressByTopic = new HashMap<>();

    @Test
    void messageIsDeadOnlyWhileItsLatestCopyIsADeadLetter() {
        copies.add(new Copy(stored("dead", 5, 0), true, "orders", null, null));
        assertThat(trace().standing()).as("redriven").isEqualTo(Standing.DONE);

        copies.add(new Copy(stored("dead", 10, 2), true, "orders", null, null));
        assertThat(trace().standing()).isEqualTo(Standing.DEAD);

        copies.add(new Copy(stored("retry", 20, 0), false, "orders", null, null));
        progressByTopic.put("retry", UNDELIVERED);
        assertThat(trace().standing()).isEqualTo(Standing.RETRYING);
        assertThat(trace().failures()).extracting(Failure::attempt).containsExactly(1, 3);
    }

    @Test
    void copiesOfAnotherTopicsMessageAreIgnored() {
        copies.add(new Copy(stored("dead", 20, 0), true, "payments", null, null));

        assertThat(trace()).isEqualTo(new GroupTrace("billing", Standing.DONE, 0, List.of(), null, null));
    }

    @Test
    void messageWaitsAgainAfterAResetAlthoughItsRetryWasAcknowledged() {
        copies.add(new Copy(stored("retry", 20, 1), false, "orders", null, null));
        progressByTopic.put("orders", UNDELIVERED);

        assertThat(trace().standing()).isEqualTo(Standing.WAITING);
    }

    @Test
    void deadLetterOverridesACheckpointButNotALiveLease() {
        copies.add(new Copy(stored("dead", 20, 0), true, "orders", null, null));
        progressByTopic.put("orders", heldSince(null));
        assertThat(trace().standing()).isEqualTo(Standing.DEAD);

        progressByTopic.put("orders", heldSince(Instant.ofEpochMilli(30)));
        assertThat(trace().standing()).isEqualTo(Standing.HELD);
    }

    @Test
    void messageThatIsDeadLetteredDuringTheTraceIsNotDone() {
        copiesDuringTrace.add(new Copy(stored("dead", 20, 0), true, "orders", null, null));

        assertThat(trace().standing()).isEqualTo(Standing.DEAD);
    }

    private GroupTrace trace() {
        return new TraceRules(this).trace().groups().get(0);
    }

    private static Progress heldSince(Instant since) {
        return new Progress(true, new Given("orders", 0, 0, 1, LeaseState.HELD, since, null, "host", null));
    }

    private static MessageView stored(String topic, long timeMs, int attempts) {
        Instant time = Instant.ofEpochMilli(timeMs);
        return new MessageView(
                "id",
                topic + timeMs,
                topic,
                0,
                0,
                null,
                null,
                time,
                time,
                "",
                attempts,
                Map.of(),
                0,
                new byte[0],
                false,
                null);
    }

    @Override
    public MessageView message() {
        return message;
    }

    @Override
    public List<String> groups() {
        return List.of("billing");
    }

    @Override
    public List<Copy> copies(String group) {
        return copies;
    }

    @Override
    public Comparator<MessageView> tieBreak() {
        return Comparator.comparingInt(stored -> 0);
    }

    @Override
    public Progress progress(String group, MessageView stored) {
        copies.addAll(copiesDuringTrace);
        copiesDuringTrace.clear();
        return progressByTopic.getOrDefault(stored.topic(), ACKNOWLEDGED);
    }

    @Override
    public Optional<TraceRules.DelayedRetry> delayedRetry(String group) {
        return Optional.empty();
    }

    @Override
    public List<Report> reports() {
        return List.of();
    }
}
