package io.ternmq.cli.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.BusyException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.message.PipelinedSender.Outgoing;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PipelinedSenderTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final PipelinedSender.Options OPTIONS =
            new PipelinedSender.Options(PATIENCE, PATIENCE, PATIENCE, false, true);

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

    /** Leaves the first attempt of each list open. */
    private static final class OpenLists implements PipelinedSender.Transport {
        final List<List<Outgoing>> lists = new ArrayList<>();
        final List<List<Outgoing>> repeated = new ArrayList<>();
        final List<CompletableFuture<RawSendResult>> open = new ArrayList<>();

        @Override
        public CompletableFuture<RawSendResult> send(Outgoing message) {
            String id = message.id();
            return CompletableFuture.completedFuture(stored(id));
        }

        @Override
        public boolean canList(Map<String, String> properties) {
            return true;
        }

        @Override
        public int partitionCount() {
            return 4;
        }

        @Override
        public CompletableFuture<RawSendResult> sendList(List<Outgoing> messages) {
            if (lists.contains(messages)) {
                repeated.add(messages);
                return CompletableFuture.completedFuture(stored(lastId(messages)));
            }
            lists.add(messages);
            open.add(new CompletableFuture<>());
            return open.get(open.size() - 1);
        }
    }

    private static String lastId(List<Outgoing> list) {
        return list.get(list.size() - 1).id();
    }

    @Test
    void afterAnOutageEachListIsLookedUpOnceAndOnlyTheMissingAreRepeated() {
        var transport = new OpenLists();
        var sender = new PipelinedSender(
                context(),
                transport,
                ids -> {
                    lookups.addAll(ids);
                    return transport.lists.stream()
                            .limit(2)
                            .map(PipelinedSenderTest::lastId)
                            .collect(Collectors.toMap(id -> id, PipelinedSenderTest::stored));
                },
                OPTIONS);

        for (int i = 0; i < 100; i++) {
            sender.send(Map.of(), new byte[1]);
        }
        sender.flushWhile(() -> false);
        transport.open.forEach(attempt -> attempt.completeExceptionally(new OutcomeUnknownException("no response")));
        sender.finish();

        assertThat(transport.lists).extracting(List::size).containsExactly(20, 20, 20, 20);
        assertThat(lookups)
                .isEqualTo(transport.lists.stream()
                        .map(PipelinedSenderTest::lastId)
                        .toList());
        assertThat(transport.repeated).isEqualTo(transport.lists.subList(2, 4));
        assertThat(out.toString()).contains("sent 100 messages");
    }

    @ParameterizedTest
    @ValueSource(strings = {"KEYS", "__SHARDINGKEY"})
    void noMessageOvertakesARejectedOneWithItsKey(String keyProperty) {
        List<Byte> stored = new ArrayList<>();
        var sender = new PipelinedSender(
                context(),
                message -> {
                    String id = message.id();
                    attempts.add(id);
                    if (attempts.size() == 2) { // the rejection comes late, as from a server
                        return CompletableFuture.supplyAsync(
                                () -> {
                                    throw new BusyException("busy");
                                },
                                CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS));
                    }
                    stored.add(message.body()[0]);
                    return CompletableFuture.completedFuture(stored(id));
                },
                ids -> Map.of(),
                OPTIONS);

        for (byte i = 0; i < 5; i++) {
            sender.send(Map.of(keyProperty, "k"), new byte[] {i});
        }
        sender.finish();

        assertThat(stored).hasSize(5).isSorted();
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
                message -> {
                    String id = message.id();
                    attempts.add(id);
                    return attempts.size() == 1
                            ? CompletableFuture.failedFuture(firstFailure)
                            : CompletableFuture.completedFuture(stored(id));
                },
                ids -> {
                    lookups.addAll(ids);
                    return isFound ? Map.of(ids.get(0), stored(ids.get(0))) : Map.of();
                },
                OPTIONS);
        sender.send(Map.of(), new byte[1]);
        sender.finish();
    }

    private static RawSendResult stored(String id) {
        return new RawSendResult(new SendReceipt(id, new Partition("T", "broker-a", 0), 7, Optional.empty()), "", 0);
    }
}
