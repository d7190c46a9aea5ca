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

    @Test
    void afterAnOutageOnlyTheMissingSharedSendsAreRepeatedInOrder() {
        List<CompletableFuture<RawSendResult>> open = new ArrayList<>();
        List<String> repeated = new ArrayList<>();
        List<List<String>> searches = new ArrayList<>();
        var transport = new PipelinedSender.Transport() {
            @Override
            public CompletableFuture<RawSendResult> send(String id, Map<String, String> properties, byte[] body) {
                return CompletableFuture.completedFuture(stored(id));
            }

            @Override
            public boolean canShare(Map<String, String> properties) {
                return true;
            }

            @Override
            public CompletableFuture<RawSendResult> sendShared(String id, Map<String, String> properties, byte[] body) {
                if (attempts.contains(id)) {
                    repeated.add(id);
                    return send(id, properties, body);
                }
                attempts.add(id);
                open.add(new CompletableFuture<>());
                return open.get(open.size() - 1);
            }
        };
        var sender = new PipelinedSender(
                context(),
                transport,
                ids -> {
                    searches.add(ids);
                    return Map.of(attempts.get(0), stored(attempts.get(0)), attempts.get(1), stored(attempts.get(1)));
                },
                new PipelinedSender.Options(PATIENCE, PATIENCE, PATIENCE, false));

        for (int i = 0; i < 100; i++) {
            sender.send(Map.of(), new byte[1]);
        }
        open.forEach(attempt -> attempt.completeExceptionally(new OutcomeUnknownException("no response")));
        sender.finish();

        assertThat(attempts).hasSize(80);
        assertThat(searches).containsExactly(attempts.subList(0, 1), attempts.subList(1, 80));
        assertThat(repeated).isEqualTo(attempts.subList(2, 80));
        assertThat(out.toString()).contains("sent 100 messages");
    }

    private CommandContext context() {
        var console = new Console(
                InputStream.nullInputStream(),
                new PrintWriter(out),
                new PrintWriter(new StringWriter()),
                false,
                false,
                OutputReader.IMMEDIATE);
        return new CommandContext(console, () -> 1_000, () -> 0, null);
    }

    private void send(TernMQException firstFailure, boolean isFound) {
        var sender = new PipelinedSender(
                context(),
                (id, properties, body) -> {
                    attempts.add(id);
                    return attempts.size() == 1
                            ? CompletableFuture.failedFuture(firstFailure)
                            : CompletableFuture.completedFuture(stored(id));
                },
                ids -> {
                    lookups.addAll(ids);
                    return isFound ? Map.of(ids.get(0), stored(ids.get(0))) : Map.of();
                },
                new PipelinedSender.Options(PATIENCE, PATIENCE, PATIENCE, false));
        sender.send(Map.of(), new byte[1]);
        sender.finish();
    }

    private static RawSendResult stored(String id) {
        return new RawSendResult(new SendReceipt(id, new Partition("T", "broker-a", 0), 7, Optional.empty()), "", 0);
    }
}
