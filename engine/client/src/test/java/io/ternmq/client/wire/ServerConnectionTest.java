package io.ternmq.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.UnsupportedException;
import io.ternmq.client.wire.LocalServer.Answer;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerConnectionTest {

    private static final int CODE = 12;
    private static final long TIMEOUT_MS = 5_000;

    private final LocalServer server = new LocalServer(asked -> Answer.ok(asked.fields()));
    private final TurnedConnections time = new TurnedConnections();
    private final Connections connections = time.open();

    @AfterEach
    void close() {
        connections.close();
        server.close();
    }

    private static CompletableFuture<String> ask(ServerConnection serverConnection, String value, long timeoutMs) {
        return new Call(CODE, "ask", timeoutMs)
                .field("v", value)
                .expect(serverConnection, answer -> answer.getRequired("v"));
    }

    @Test
    void eachRequestGetsItsOwnAnswer() {
        ServerConnection serverConnection = connections.to(server.address());
        List<CompletableFuture<String>> answers = IntStream.range(0, 500)
                .mapToObj(i -> ask(serverConnection, "v" + i, TIMEOUT_MS))
                .toList();
        for (int i = 0; i < answers.size(); i++) {
            assertThat(answers.get(i).join()).isEqualTo("v" + i);
        }
        assertThat(connections.to(server.address())).isSameAs(serverConnection);
    }

    @Test
    void codesBeyondSixteenBitsGoThrough() {
        CompletableFuture<String> answer = new Call(200_050, "take", TIMEOUT_MS)
                .field("v", "x")
                .expect(connections.to(server.address()), frame -> frame.getRequired("v"));
        assertThat(answer.join()).isEqualTo("x");
        assertThat(server.asked().element().code()).isEqualTo(200_050);
    }

    @Test
    void timeoutIsUnavailableForRepeatableRequestsAndUnknownForOthers() {
        server.behave(asked -> null);
        ServerConnection serverConnection = connections.to(server.address());
        CompletableFuture<String> asked = ask(serverConnection, "x", 50);
        awaitAsked(1);
        time.advance(51);
        assertThatThrownBy(asked::join).hasCauseInstanceOf(UnavailableException.class);

        CompletableFuture<Void> sent =
                new Call(CODE, "send", 50).notIdempotent().expect(serverConnection);
        awaitAsked(2);
        time.advance(51);
        assertThatThrownBy(sent::join)
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("50 ms");
    }

    @Test
    void inFlightRequestFailsOnConnectionLossAndTheNextSucceeds() {
        server.behave(asked -> null);
        ServerConnection serverConnection = connections.to(server.address());
        CompletableFuture<Void> sent =
                new Call(CODE, "send", TIMEOUT_MS).notIdempotent().expect(serverConnection);
        await().until(() -> server.asked().size() == 1);
        server.disconnectAll();
        assertThatThrownBy(sent::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        server.behave(asked -> Answer.ok(asked.fields()));
        assertThat(ask(serverConnection, "again", TIMEOUT_MS).join()).isEqualTo("again");
    }

    @Test
    void requestsToAClosedPortAreUnavailable() {
        ServerConnection nowhere = connections.to(new HostPort("127.0.0.1", 1));
        CompletableFuture<Void> sent =
                new Call(CODE, "send", TIMEOUT_MS).notIdempotent().expect(nowhere);
        assertThatThrownBy(sent::join)
                .hasCauseInstanceOf(UnavailableException.class)
                .hasMessageContaining("127.0.0.1:1");
    }

    @Test
    void atTheLimitRequestsAreRefusedAsBusyAndThenTakenAgain() {
        server.behave(asked -> null);
        try (Connections small = time.open(2, 1 << 20, Optional.empty())) {
            ServerConnection serverConnection = small.to(server.address());
            CompletableFuture<String> first = ask(serverConnection, "1", 200);
            CompletableFuture<String> second = ask(serverConnection, "2", 200);
            assertThatThrownBy(() -> ask(serverConnection, "3", 200).join()).hasCauseInstanceOf(BusyException.class);
            awaitAsked(2);
            time.advance(201);
            assertThatThrownBy(first::join).hasCauseInstanceOf(UnavailableException.class);
            assertThatThrownBy(second::join).hasCauseInstanceOf(UnavailableException.class);
            server.behave(asked -> Answer.ok(asked.fields()));
            assertThat(ask(serverConnection, "4", TIMEOUT_MS).join()).isEqualTo("4");
        }
    }

    @Test
    void closingFailsRepeatableRequestsAndWaitsForOthers() {
        server.behave(asked -> null);
        ServerConnection serverConnection = connections.to(server.address());
        CompletableFuture<String> waiting = ask(serverConnection, "x", TIMEOUT_MS);
        CompletableFuture<Void> sent =
                new Call(CODE, "send", 300).notIdempotent().expect(serverConnection);
        await().until(() -> server.asked().size() == 2);
        CompletableFuture<Void> closing = CompletableFuture.runAsync(connections::close);
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(ClosedException.class);
        time.advance(301);
        closing.join();
        assertThatThrownBy(sent::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(() -> ask(serverConnection, "late", TIMEOUT_MS).join())
                .hasCauseInstanceOf(ClosedException.class);
    }

    @Test
    void closingWaitsForSendsWhoseConnectionIsStillBeingMade() {
        ServerConnection serverConnection = connections.to(server.address());
        CompletableFuture<String> waiting = ask(serverConnection, "x", TIMEOUT_MS);
        CompletableFuture<Void> sent =
                new Call(CODE, "send", TIMEOUT_MS).notIdempotent().expect(serverConnection);
        connections.close();
        assertThat(sent).isCompleted();
        assertThat(waiting).isDone();
    }

    @Test
    void interruptedCloseLeavesNoRequestPending() {
        server.behave(asked -> null);
        ServerConnection serverConnection = connections.to(server.address());
        CompletableFuture<Void> sent =
                new Call(CODE, "send", TIMEOUT_MS).notIdempotent().expect(serverConnection);
        await().until(() -> server.asked().size() == 1);
        Thread.currentThread().interrupt();
        connections.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(sent).isCompletedExceptionally();
    }

    @Test
    void closingWaitsUntilOneWayRequestsAreWritten() {
        ServerConnection serverConnection = connections.to(server.address());
        AtomicInteger written = new AtomicInteger();
        AtomicInteger refused = new AtomicInteger();
        for (int i = 0; i < 20; i++) {
            serverConnection.submit(new OneWay(written, refused));
        }
        connections.close();
        assertThat(written).hasValue(20);
        await().until(() -> server.asked().size() == 20);
    }

    @Test
    void refusalsSayWhatCanBeDone() {
        Map<Integer, Class<? extends Throwable>> expected = Map.of(
                ResponseCode.SYSTEM_BUSY, BusyException.class,
                ResponseCode.FLOW_CONTROL, BusyException.class,
                ResponseCode.MESSAGE_ILLEGAL, InvalidRequestException.class,
                ResponseCode.TOPIC_NOT_EXIST, InvalidRequestException.class,
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED, UnsupportedException.class,
                ResponseCode.FLUSH_DISK_TIMEOUT, OutcomeUnknownException.class,
                ResponseCode.SYSTEM_ERROR, UnavailableException.class);
        expected.forEach((code, kind) -> {
            server.behave(asked -> new Answer(code, Map.of()));
            assertThatThrownBy(() -> ask(connections.to(server.address()), "x", TIMEOUT_MS)
                            .join())
                    .hasCauseInstanceOf(kind)
                    .hasMessageContaining("said");
        });
    }

    @Test
    void handlesAndAnswersServerRequests() {
        var heard = new ConcurrentLinkedQueue<String>();
        connections.on(40, (from, request) -> {
            heard.add(request.getRequired("consumerGroup"));
            return PushResponse.OK;
        });
        assertThat(ask(connections.to(server.address()), "x", TIMEOUT_MS).join())
                .isEqualTo("x");
        server.push(40);
        await().until(() -> !heard.isEmpty());
        assertThat(heard).containsExactly("g");
        await().until(() -> server.asked().stream().anyMatch(asked -> asked.opaque() == 77));
    }

    @Test
    void malformedServerRequestIsRejectedAndTheConnectionStaysOpen() {
        connections.on(40, (from, request) -> PushResponse.rejected(request.getInt("consumerGroup"), ""));
        ServerConnection serverConnection = connections.to(server.address());
        assertThat(ask(serverConnection, "x", TIMEOUT_MS).join()).isEqualTo("x");
        server.push(40);
        await().until(() -> server.asked().stream().anyMatch(asked -> asked.opaque() == 77));
        assertThat(server.asked())
                .filteredOn(asked -> asked.opaque() == 77)
                .extracting(LocalServer.Asked::code)
                .containsExactly(ResponseCode.SYSTEM_ERROR);
        assertThat(ask(serverConnection, "y", TIMEOUT_MS).join()).isEqualTo("y");
        assertThat(server.connected()).isOne();
    }

    @Test
    void undecodableResponseFailsTheRequest() {
        ServerConnection serverConnection = connections.to(server.address());
        assertThatThrownBy(() -> new Call(CODE, "ask", TIMEOUT_MS)
                        .expect(serverConnection, answer -> {
                            throw new NoClassDefFoundError("of a library");
                        })
                        .join())
                .hasCauseInstanceOf(UnavailableException.class);
        assertThat(ask(serverConnection, "next", TIMEOUT_MS).join()).isEqualTo("next");
    }

    @Test
    void aFailingResponseHandlerFailsOnlyItsOwnRequest() {
        ServerConnection serverConnection = connections.to(server.address());
        CompletableFuture<String> failure = new CompletableFuture<>();
        serverConnection.submit(new Stumbling(failure));
        CompletableFuture<String> next = ask(serverConnection, "next", TIMEOUT_MS);

        assertThat(failure.join()).contains("cannot stand in", "sent a malformed response");
        assertThat(next.join()).isEqualTo("next");
        assertThat(server.connected()).isOne();
    }

    /** Does not get on with any answer. */
    private static final class Stumbling extends StandInRequest {

        private final CompletableFuture<String> failure;

        Stumbling(CompletableFuture<String> failure) {
            super(CODE, TIMEOUT_MS);
            this.failure = failure;
        }

        @Override
        protected void onResponse(RemotingFrame answer) {
            throw new IllegalStateException("over answer " + answer.code());
        }

        @Override
        protected void fail(TernMQException told) {
            failure.complete(told.getMessage());
        }
    }

    @Test
    void requestsOfOneKeyThatWaitTogetherGoOutAsOne() {
        ServerConnection serverConnection = connections.to(server.address());
        AtomicInteger written = new AtomicInteger();
        CompletableFuture<Void> all = new CompletableFuture<>();
        AtomicInteger missing = new AtomicInteger(100);
        for (int i = 0; i < 100; i++) {
            serverConnection.submit(new Counted(
                    written,
                    () -> {
                        if (missing.decrementAndGet() == 0) {
                            all.complete(null);
                        }
                    },
                    TIMEOUT_MS));
        }
        all.join();
        assertThat(written.get()).isLessThan(100);
    }

    @Test
    void whileManyBundlesAreUnderWayTheNextOnesGather() {
        server.behave(asked -> asked.code() == CODE ? null : Answer.ok(asked.fields()));
        ServerConnection serverConnection = connections.to(server.address());
        AtomicInteger written = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        for (int i = 1; i <= 4; i++) {
            int underWay = i;
            serverConnection.submit(new Counted(written, done::incrementAndGet, 100));
            await().until(() -> written.get() == underWay);
        }
        for (int i = 0; i < 10; i++) {
            serverConnection.submit(new Counted(written, done::incrementAndGet, 100));
        }
        String other = new Call(CODE + 1, "ask", TIMEOUT_MS)
                .field("v", "meanwhile")
                .expect(serverConnection, answer -> answer.getRequired("v"))
                .join();
        assertThat(other).isEqualTo("meanwhile");
        assertThat(written).hasValue(4);
        time.advance(101);
        await().until(() -> written.get() > 4);
        time.advance(101);
        await().until(() -> done.get() == 14);
        assertThat(written).hasValue(5);
    }

    @Test
    void asyncSendsAreBatchedUntilThePreviousOneIsAnswered() {
        server.behave(asked -> null);
        ServerConnection serverConnection = connections.to(server.address());
        AtomicInteger written = new AtomicInteger();
        AtomicInteger done = new AtomicInteger();
        serverConnection.submit(new Counted(written, done::incrementAndGet, TIMEOUT_MS).patient());
        await().until(() -> server.asked().size() == 1);
        for (int i = 0; i < 10; i++) {
            serverConnection.submit(new Counted(written, done::incrementAndGet, TIMEOUT_MS).patient());
        }
        serverConnection.submit(new Counted(written, done::incrementAndGet, TIMEOUT_MS));
        await().until(() -> server.asked().size() == 2);
        assertThat(written).hasValue(2);
        server.answer(server.asked().peek(), Answer.ok(Map.of()));
        await().until(() -> server.asked().size() == 3 && done.get() > 0); // the next batch is written first
        assertThat(written).hasValue(3);
        assertThat(done).hasValue(1);
    }

    @Test
    void fullBatchOfAsyncSendsIsWrittenImmediately() {
        server.behave(asked -> null);
        ServerConnection serverConnection = connections.to(server.address());
        AtomicInteger written = new AtomicInteger();
        serverConnection.submit(new Counted(written, () -> {}, TIMEOUT_MS).patient());
        await().until(() -> server.asked().size() == 1);
        for (int i = 0; i < 256; i++) {
            serverConnection.submit(new Counted(written, () -> {}, TIMEOUT_MS).patient());
        }
        await().until(() -> server.asked().size() >= 2);
    }

    @Test
    void timeoutsUseTheMonotonicClock() {
        time.advance(-1);
        server.behave(asked -> null);
        try (Connections turned = time.open()) {
            CompletableFuture<String> answer = ask(turned.to(server.address()), "x", 60_000);
            await().until(() -> server.asked().size() == 1);
            time.advance(61_000);
            assertThat(answer).failsWithin(Duration.ofSeconds(25));
        }
    }

    @Test
    void longPollDetectsADeadServer() {
        server.behave(asked -> null);
        try (Connections turned = time.open()) {
            ServerConnection serverConnection = turned.to(server.address());
            CompletableFuture<Void> message =
                    new Call(CODE, "take", TIMEOUT_MS).longPoll(60_000).expect(serverConnection);
            awaitAsked(1);
            time.advance(KeepAlive.LONG_POLL_IDLE_MS_MAX);
            awaitAsked(2);
            assertThat(message).isNotDone();

            time.advance(KeepAlive.PING_TIMEOUT_MS_MIN);
            assertThat(message).failsWithin(Duration.ofSeconds(25));
            assertThat(serverConnection.isUnresponsive()).isTrue();

            server.behave(asked -> Answer.ok(asked.fields()));
            assertThat(ask(serverConnection, "again", TIMEOUT_MS).join()).isEqualTo("again");
            assertThat(serverConnection.isUnresponsive()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1000, false, 2500",
        "3000, false, 2500",
        "3000, true, 6500",
        "120000, false, 119500",
        "120000, true, 123500"
    })
    void theRequestTimeoutSetsHowLongAServerMayStaySilent(long timeoutMs, boolean longPoll, long silenceMs) {
        server.behave(asked -> null);
        try (Connections turned = time.open(Duration.ofMillis(timeoutMs))) {
            Call call = new Call(CODE, "ask", 600_000);
            CompletableFuture<Void> response = (longPoll ? call.longPoll(1) : call).expect(turned.to(server.address()));
            awaitAsked(1);
            long idleMs = longPoll ? KeepAlive.LONG_POLL_IDLE_MS_MAX : KeepAlive.IDLE_MS_MAX;
            time.advance(idleMs);
            awaitAsked(2);
            time.advance(silenceMs - idleMs - 1);
            awaitTimeoutCheck(turned);
            assertThat(response).isNotDone();

            time.advance(1);
            assertThat(response)
                    .failsWithin(Duration.ofSeconds(25))
                    .withThrowableThat()
                    .withCauseInstanceOf(UnavailableException.class)
                    .withMessageEndingWith(
                            "did not respond for " + silenceMs + " ms, so the client closed the connection");
        }
    }

    @ParameterizedTest
    @CsvSource({"3000, 30000", "120000, 120000"})
    void theRequestTimeoutExtendsHowLongAServerMayStopReading(long timeoutMs, long stallMs) throws IOException {
        try (var neverReads = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Connections turned = time.open(Duration.ofMillis(timeoutMs))) {
            ServerConnection connection =
                    turned.to(new HostPort(neverReads.getInetAddress().getHostAddress(), neverReads.getLocalPort()));
            CompletableFuture<Void> response =
                    new Call(CODE, "ask", 600_000).body(new byte[32 << 20]).expect(connection);
            try (Socket accepted = neverReads.accept()) {
                assertThat(accepted.getInputStream().read()).isNotNegative();
                awaitTimeoutCheck(turned);
                time.advance(stallMs - 1);
                awaitTimeoutCheck(turned);
                assertThat(response).isNotDone();

                time.advance(1);
                assertThat(response)
                        .failsWithin(Duration.ofSeconds(25))
                        .withThrowableThat()
                        .withMessageEndingWith(
                                "did not read for " + stallMs + " ms, so the client closed the connection");
            }
        }
    }

    /** The only event loop runs its timers in order, so a check precedes this task. */
    private static void awaitTimeoutCheck(Connections turned) {
        CompletableFuture<Void> ran = new CompletableFuture<>();
        turned.schedule(Duration.ofMillis(2 * ServerConnection.TICK_MS), () -> ran.complete(null));
        ran.join();
    }

    @Test
    void aServerThatTakesItsTimeIsKeptWhileItSaysThatItIsThere() {
        server.behave(asked -> asked.code() == CODE ? null : Answer.ok(asked.fields()));
        try (Connections turned = time.open()) {
            ServerConnection serverConnection = turned.to(server.address());
            CompletableFuture<String> slow = ask(serverConnection, "slow", 60_000);
            awaitAsked(1);
            for (int i = 1; i < 5; i++) {
                time.advance(KeepAlive.IDLE_MS_MAX);
                awaitAsked(2 * i);
                // Answered behind the question, so the question's answer is read by then, too.
                new Call(CODE + 1, "look", TIMEOUT_MS).expect(serverConnection).join();
            }
            server.answer(server.asked().element(), Answer.ok(Map.of("v", "slow")));
            assertThat(slow.join()).isEqualTo("slow");
        }
    }

    private void awaitAsked(int count) {
        await().until(() -> server.asked().size() == count);
    }

    @Test
    void aServerThatSaysNothingIsLetGoAndConnectedToAgain() {
        server.behave(asked -> null);
        ServerConnection serverConnection = connections.to(server.address());
        CompletableFuture<Void> waiting = new Call(CODE, "wait", TIMEOUT_MS).expect(serverConnection);
        CompletableFuture<String> late = ask(serverConnection, "x", 100);
        awaitAsked(2);
        time.advance(101);
        assertThatThrownBy(late::join).hasCauseInstanceOf(UnavailableException.class);
        assertThatThrownBy(waiting::join)
                .hasCauseInstanceOf(UnavailableException.class)
                .hasMessageContaining("connection");
        await().until(() -> server.connected() == 0);
        server.behave(asked -> Answer.ok(asked.fields()));
        assertThat(ask(serverConnection, "again", TIMEOUT_MS).join()).isEqualTo("again");
    }

    @Test
    void aServerThatIsLateWithOneAnswerAndGivesOthersIsKept() {
        server.behave(asked -> asked.code() == CODE ? Answer.ok(asked.fields()) : null);
        ServerConnection serverConnection = connections.to(server.address());
        CompletableFuture<Void> late = new Call(CODE + 1, "wait", 300).expect(serverConnection);
        await().until(() -> server.asked().size() == 1);
        assertThat(ask(serverConnection, "x", TIMEOUT_MS).join()).isEqualTo("x");
        time.advance(301);
        assertThatThrownBy(late::join).hasCauseInstanceOf(UnavailableException.class);
        assertThat(ask(serverConnection, "y", TIMEOUT_MS).join()).isEqualTo("y");
        assertThat(server.connected()).isOne();
    }

    @Test
    void requestsToAStalledServerCountAgainstTheLimit() {
        try (Connections small = time.open(1_000, 4 * OneWay.BYTES, Optional.empty())) {
            ServerConnection serverConnection = small.to(server.address());
            ask(serverConnection, "x", TIMEOUT_MS).join();
            server.reads(false);
            AtomicInteger written = new AtomicInteger();
            AtomicInteger refused = new AtomicInteger();
            AtomicInteger submitted = new AtomicInteger();
            await().pollInterval(Duration.ofMillis(5)).until(() -> {
                submitted.incrementAndGet();
                serverConnection.submit(new OneWay(written, refused));
                return refused.get() > 0;
            });
            assertThat(written.get()).isLessThan(100);
            server.reads(true);
            awaitAsked(1 + submitted.get() - refused.get());
            await().until(() -> written.get() == submitted.get() - refused.get()); // and so released
            serverConnection.submit(new OneWay(written, refused));
            assertThat(ask(serverConnection, "y", TIMEOUT_MS).join()).isEqualTo("y");
            assertThat(refused).hasValue(1);
        }
    }

    /** Large, and nobody answers it. */
    private static final class OneWay extends StandInRequest {

        static final int BYTES = 1024 * 1024;

        private final AtomicInteger written;
        private final AtomicInteger refused;

        OneWay(AtomicInteger written, AtomicInteger refused) {
            super(CODE, TIMEOUT_MS);
            this.written = written;
            this.refused = refused;
        }

        @Override
        protected int heldBytes() {
            return BYTES;
        }

        @Override
        protected boolean isOneWay() {
            return true;
        }

        @Override
        protected void write(RequestWriter out) {
            out.begin(CODE).end(new byte[BYTES]);
        }

        @Override
        protected void onResponse(RemotingFrame answer) {
            written.incrementAndGet();
        }

        @Override
        protected void fail(TernMQException failure) {
            refused.incrementAndGet();
        }
    }

    @Test
    void laterRequestDoesNotOvertakeAPendingBatch() {
        server.behave(asked -> asked.code() == CODE ? null : Answer.ok(asked.fields()));
        ServerConnection serverConnection = connections.to(server.address());
        AtomicInteger written = new AtomicInteger();
        for (int i = 1; i <= 4; i++) {
            int underWay = i;
            serverConnection.submit(new Counted(written, () -> {}, 1_000));
            await().until(() -> written.get() == underWay);
        }
        for (int i = 0; i < 10; i++) {
            serverConnection.submit(new Counted(written, () -> {}, 1_000));
        }
        serverConnection.submit(new Behind());
        await().until(() -> server.asked().stream().anyMatch(asked -> asked.code() == CODE + 1));
        assertThat(server.asked()).extracting(LocalServer.Asked::code).endsWith(CODE, CODE + 1);
        assertThat(written).hasValue(5);
    }

    /** Goes alone, and yet must not overtake. */
    private static final class Behind extends StandInRequest {

        Behind() {
            super(CODE + 1, TIMEOUT_MS);
        }

        @Override
        protected Object orderedAfterKey() {
            return false;
        }
    }

    /** Can share a frame with others of its kind. */
    private static final class Counted extends StandInRequest implements RequestBatcher {

        private boolean patient;
        private final AtomicInteger written;
        private Runnable done;
        private int count = 1;

        Counted(AtomicInteger written, Runnable done, long timeoutMs) {
            super(CODE, timeoutMs);
            this.written = written;
            this.done = done;
        }

        Counted patient() {
            patient = true;
            return this;
        }

        @Override
        public boolean mayLinger() {
            return patient;
        }

        @Override
        protected int heldBytes() {
            return count;
        }

        @Override
        protected int count() {
            return count;
        }

        @Override
        protected Object batchKey() {
            return patient;
        }

        @Override
        protected RequestBatcher newBatch() {
            return this;
        }

        @Override
        public boolean add(Request request) {
            Counted other = (Counted) request;
            Runnable mine = done;
            done = () -> {
                mine.run();
                other.done.run();
            };
            count += other.count;
            return true;
        }

        @Override
        public Request close() {
            return this;
        }

        @Override
        protected void write(RequestWriter out) {
            written.incrementAndGet();
            super.write(out);
        }

        @Override
        protected void onResponse(RemotingFrame answer) {
            done.run();
        }

        @Override
        protected void fail(TernMQException failure) {
            done.run();
        }
    }
}
