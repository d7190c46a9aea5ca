package io.ternmq.cli.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.BusyException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.Console;
import io.ternmq.cli.terminal.OutputReader;
import io.ternmq.engine.RawSendResult;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PipelinedSenderTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final StringWriter out = new StringWriter();
    private final List<String> attempts = new ArrayList<>();
    private final List<String> lookups = new ArrayList<>();

    @Test
    void aMessageWhoseResponseWasLostIsFoundAndNotSentAgain() {
        send(new OutcomeUnknownException("no response"), true);

        assertThat(attempts).hasSize(1).isEqualTo(lookups);
        assertThat(out.toString()).startsWith("sent " + attempts.get(0) + " to T/broker-a/0 at offset 7");
    }

    @Test
    void aMessageThatIsNotFoundIsSentAgainWithItsId() {
        send(new OutcomeUnknownException("no response"), false);

        assertThat(attempts).containsExactly(lookups.get(0), lookups.get(0));
    }

    @Test
    void aRejectedMessageIsSentAgainWithoutALookup() {
        send(new BusyException("busy"), true);

        assertThat(attempts).hasSize(2);
        assertThat(lookups).isEmpty();
    }

    private void send(TernMQException firstFailure, boolean isFound) {
        var console = new Console(
                InputStream.nullInputStream(),
                new PrintWriter(out),
                new PrintWriter(new StringWriter()),
                false,
                false,
                OutputReader.IMMEDIATE);
        var sender = new PipelinedSender(
                new CommandContext(console, () -> 1_000, () -> 0, null),
                (id, properties, body) -> {
                    attempts.add(id);
                    return attempts.size() == 1
                            ? CompletableFuture.failedFuture(firstFailure)
                            : CompletableFuture.completedFuture(stored(id));
                },
                id -> {
                    lookups.add(id);
                    return isFound ? Optional.of(stored(id)) : Optional.empty();
                },
                new PipelinedSender.Options(PATIENCE, PATIENCE, PATIENCE, false));
        sender.send(Map.of(), new byte[1]);
        sender.finish();
    }

    private static RawSendResult stored(String id) {
        return new RawSendResult(new SendReceipt(id, new Partition("T", "broker-a", 0), 7, Optional.empty()), "", 0);
    }
}
