package io.ternmq.client.lease;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Filter;
import io.ternmq.StartAt;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.ServerClock;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.LocalBroker;
import io.ternmq.client.wire.LocalServer;
import io.ternmq.client.wire.LocalServer.Answer;
import io.ternmq.client.wire.LocalServer.Asked;
import io.ternmq.client.wire.TurnedConnections;
import io.ternmq.engine.GroupMember.LeaseRequest;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.MemberOptions;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Taking from two brokers. */
class PopClientTest {

    private static final int ANYTHING = 1;
    private static final Duration INVISIBLE = Duration.ofSeconds(30);
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final AtomicLong nowMs = new AtomicLong(1_000_000);
    private final LocalServer a = new LocalServer(asked -> null);
    private final LocalServer b = new LocalServer(asked -> null);
    private final Connections connections = TurnedConnections.timeless();
    private final RouteCache routeCache = new RouteCache(
            new NameServers(connections, List.of(a.address())),
            connections,
            System::nanoTime,
            new ServerClock(System::currentTimeMillis),
            5_000);
    private final PopClient popClient = client(Ordering.NONE);

    private PopClient client(Ordering ordering) {
        var member = new MemberOptions(
                "billing",
                MemberOptions.Mode.LEASED,
                Map.of("orders", Filter.all()),
                ordering,
                Optional.empty(),
                StartAt.EARLIEST);
        return new PopClient(new PopContext(
                member, routeCache, connections, new KnownServers(5_000), nowMs::get, System::nanoTime, 5_000));
    }

    @BeforeEach
    void haveNothing() {
        LocalServer.Behaviour none =
                LocalBroker.routes(Map.of("a", a.address(), "b", b.address()), asked -> switch (asked.code()) {
                    case RequestCode.POP_MESSAGE ->
                        isPoll(asked) ? null : new Answer(ResponseCode.PULL_NOT_FOUND, Map.of());
                    case ANYTHING -> Answer.ok(Map.of());
                    default -> null;
                });
        a.behave(none);
        b.behave(none);
    }

    @AfterEach
    void close() {
        a.close(); // first, or closing waits for responses
        b.close();
        connections.close();
    }

    @Test
    void atMostOneLongPollPerBrokerIsSharedByLaterCallers() {
        CompletableFuture<List<LeasedMessage>> first = take(WAIT);
        awaitPolls(1, 1);
        a.answer(polls(a).get(0), message("one"));
        assertThat(bodies(first)).containsExactly("one");

        CompletableFuture<List<LeasedMessage>> second = take(WAIT);
        awaitPolls(2, 1);
        b.answer(polls(b).get(0), message("two"));
        assertThat(bodies(second)).containsExactly("two");

        a.answer(polls(a).get(1), message("three"));
        CompletableFuture<List<LeasedMessage>> third = take(WAIT);
        assertThat(bodies(third)).containsExactly("three");
    }

    /** The last two rows are what a server whose clock is behind or ahead looks like. */
    @ParameterizedTest
    @CsvSource({"0, 30000", "400, 29600", "600000, 22500", "-600000, 30000"})
    void aSlowResponseDoesNotPostponeTheDeadline(long delayMs, long remainingMs) {
        CompletableFuture<List<LeasedMessage>> leases = take(WAIT);
        awaitPolls(1, 1);
        Answer response = message("one");
        nowMs.addAndGet(delayMs);
        a.answer(polls(a).get(0), response);

        assertThat(leases.join().get(0).deadline().toEpochMilli() - nowMs.get()).isEqualTo(remainingMs);
    }

    @Test
    void aCancelledReceiveDoesNotPollAgainAfterReleasingItsMessages() {
        CompletableFuture<List<LeasedMessage>> cancelled = take(WAIT);
        awaitPolls(1, 1);
        cancelled.complete(List.of());
        popClient.close();

        a.answer(polls(a).get(0), message("one"));

        await().until(() ->
                !LocalBroker.asked(a, RequestCode.CHANGE_MESSAGE_INVISIBLETIME).isEmpty());
        awaitPolls(1, 1);
    }

    @Test
    void aBrokerWhoseEarlierRequestEndsIsAskedToWaitAgain() {
        CompletableFuture<List<LeasedMessage>> first = take(WAIT);
        awaitPolls(1, 1);
        a.answer(polls(a).get(0), message("one"));
        assertThat(bodies(first)).containsExactly("one");
        CompletableFuture<List<LeasedMessage>> second = take(WAIT);
        awaitPolls(2, 1);
        b.answer(polls(b).get(0), new Answer(ResponseCode.POLLING_TIMEOUT, Map.of()));
        awaitPolls(2, 2);
        b.answer(polls(b).get(1), message("two"));
        assertThat(bodies(second)).containsExactly("two");
    }

    @Test
    void shorterPollIsAnsweredInTimeBehindALongerOne() {
        CompletableFuture<List<LeasedMessage>> first = take(WAIT);
        awaitPolls(1, 1);
        assertThat(bodies(take(Duration.ofMillis(100)))).isEmpty();
        awaitPolls(1, 1);
        assertThat(first).isNotDone();
    }

    @Test
    void longPollIgnoresWallClockChanges() {
        CompletableFuture<List<LeasedMessage>> waiting = take(WAIT);
        awaitPolls(1, 1);
        nowMs.addAndGet(Duration.ofDays(1).toMillis());
        a.answer(polls(a).get(0), new Answer(ResponseCode.POLLING_TIMEOUT, Map.of()));
        b.answer(polls(b).get(0), new Answer(ResponseCode.POLLING_TIMEOUT, Map.of()));
        awaitPolls(2, 2);
        assertThat(waiting).isNotDone();
    }

    @Test
    void messagesBufferedTooLongAreReleased() {
        CompletableFuture<List<LeasedMessage>> first = take(WAIT);
        awaitPolls(1, 1);
        a.answer(polls(a).get(0), message("one"));
        assertThat(bodies(first)).containsExactly("one");
        b.answer(polls(b).get(0), message("kept"));
        new Call(ANYTHING, "hear of all that came before", 5_000)
                .expect(connections.to(b.address()))
                .join();
        nowMs.addAndGet(INVISIBLE.toMillis() / 2 + 1);
        CompletableFuture<List<LeasedMessage>> next = take(WAIT);
        await().until(() ->
                LocalBroker.asked(b, RequestCode.CHANGE_MESSAGE_INVISIBLETIME).size() == 1);
        assertThat(next).isNotDone();
    }

    @Test
    void anOrderedResponseIsNotSplitBetweenTwoReceives() {
        PopClient ordered = client(Ordering.ALL);
        var large = ordered.receive(new LeaseRequest("orders", 4, INVISIBLE, WAIT));
        awaitPolls(1, 1);
        a.answer(polls(a).get(0), message("another key"));
        assertThat(bodies(large)).containsExactly("another key");
        var small = ordered.receive(new LeaseRequest("orders", 2, INVISIBLE, WAIT));
        awaitPolls(2, 1);

        b.answer(polls(b).get(0), message("first", "second", "third"));

        assertThat(bodies(small)).containsExactly("first", "second");
        assertThat(bodies(ordered.receive(new LeaseRequest("orders", 2, INVISIBLE, Duration.ZERO))))
                .isEmpty();
        assertThat(LocalBroker.asked(b, RequestCode.CHANGE_MESSAGE_INVISIBLETIME))
                .singleElement()
                .satisfies(release -> assertThat(release.fields()).containsEntry("offset", "2"));
    }

    @Test
    void theMessagesOfAKeyAreNotSplitBetweenTwoReceives() {
        PopClient byKey = client(Ordering.KEYS);
        var large = byKey.receive(new LeaseRequest("orders", 8, INVISIBLE, WAIT));
        awaitPolls(1, 1);
        a.answer(polls(a).get(0), message("other:1"));
        assertThat(bodies(large)).containsExactly("other:1");
        var small = byKey.receive(new LeaseRequest("orders", 2, INVISIBLE, WAIT));
        awaitPolls(2, 1);

        b.answer(polls(b).get(0), message("x:1", "no key", "y:1", "x:2", "no key", "y:2"));

        assertThat(bodies(small)).containsExactly("x:1", "no key");
        assertThat(bodies(byKey.receive(new LeaseRequest("orders", 8, INVISIBLE, Duration.ZERO))))
                .containsExactly("y:1", "no key", "y:2");
        await().untilAsserted(() -> assertThat(LocalBroker.asked(b, RequestCode.CHANGE_MESSAGE_INVISIBLETIME))
                .singleElement()
                .satisfies(release -> assertThat(release.fields()).containsEntry("offset", "3")));
    }

    /** Name servers hear of it a while later. */
    @Test
    void aTopicThatItsBrokerDoesNotHaveAnyMoreIsAskedForNowAndThen() {
        a.behave(LocalBroker.routes(
                Map.of("a", a.address()),
                asked -> asked.code() == RequestCode.POP_MESSAGE
                        ? new Answer(ResponseCode.TOPIC_NOT_EXIST, Map.of())
                        : null));
        assertThat(bodies(take(Duration.ofMillis(700)))).isEmpty();
        assertThat(LocalBroker.asked(a, RequestCode.POP_MESSAGE)).hasSizeBetween(1, 3);
    }

    @Test
    void rocketMqsBatchLimitAppliesUntilTheServerIdentifiesAsTernMq() {
        List<Asked> takes = takesOfHundreds(asked -> Answer.ok("{\"table\":{\"product\":\"TernMQ\"}}"));
        assertThat(takes).first().satisfies(take -> assertThat(take.fields()).containsEntry("maxMsgNums", "32"));
        assertThat(takes).last().satisfies(take -> assertThat(take.fields()).containsEntry("maxMsgNums", "200"));
    }

    @Test
    void theLargestCountIsRequestedOnlyAfterSmallMessages() {
        List<Asked> _ = takesOfHundreds(asked -> Answer.ok("{\"table\":{\"product\":\"TernMQ\"}}"));
        a.behave(LocalBroker.routes(Map.of("a", a.address()), asked -> message("m".repeat(1_000))));
        var request = new LeaseRequest("orders", PopClient.RECEIVE_MAX, INVISIBLE, WAIT);

        assertThat(bodies(popClient.receive(request))).hasSize(1);
        assertThat(bodies(popClient.receive(request))).hasSize(1);

        assertThat(LocalBroker.asked(a, RequestCode.POP_MESSAGE))
                .extracting(take -> take.fields().get("maxMsgNums"))
                .endsWith("2560", "2048");
    }

    @Test
    void otherBrokersAreNeverAskedForMoreThanTheirBatchLimit() {
        List<Asked> takes = takesOfHundreds(asked -> Answer.ok("{\"table\":{}}"));
        assertThat(takes).allSatisfy(take -> assertThat(take.fields()).containsEntry("maxMsgNums", "32"));
        assertThat(runtimeQuestions()).hasSize(1);
    }

    @Test
    void rejectedBrokerTypeQueryIsNotRepeated() {
        List<Asked> takes = takesOfHundreds(asked -> new Answer(ResponseCode.NO_PERMISSION, Map.of()));
        assertThat(takes).allSatisfy(take -> assertThat(take.fields()).containsEntry("maxMsgNums", "32"));
        assertThat(runtimeQuestions()).hasSize(1);
    }

    @Test
    void brokerTypeIsQueriedAgainAfterARejection() {
        List<Asked> _ = takesOfHundreds(asked -> Answer.ok("{\"table\":{\"product\":\"TernMQ\"}}"));
        a.behave(LocalBroker.routes(
                Map.of("a", a.address()),
                asked -> asked.code() == RequestCode.POP_MESSAGE
                        ? new Answer(ResponseCode.SYSTEM_ERROR, Map.of())
                        : Answer.ok("{\"table\":{}}")));
        assertThat(takeHundreds()).failsWithin(Duration.ofSeconds(25));
        assertThat(takeHundreds()).failsWithin(Duration.ofSeconds(25));
        assertThat(LocalBroker.asked(a, RequestCode.POP_MESSAGE))
                .last()
                .satisfies(take -> assertThat(take.fields()).containsEntry("maxMsgNums", "32"));
        assertThat(runtimeQuestions()).hasSize(2);
    }

    /** From one broker; the last of them after it has said what it is. */
    private List<Asked> takesOfHundreds(LocalServer.Behaviour runtime) {
        a.behave(LocalBroker.routes(Map.of("a", a.address()), asked -> switch (asked.code()) {
            case RequestCode.POP_MESSAGE -> message("one");
            case RequestCode.GET_BROKER_RUNTIME_INFO -> runtime.answer(asked);
            case ANYTHING -> Answer.ok(Map.of());
            default -> null;
        }));
        assertThat(bodies(takeHundreds())).containsExactly("one");
        new Call(ANYTHING, "hear of all that came before", 5_000)
                .expect(connections.to(a.address()))
                .join();
        assertThat(bodies(takeHundreds())).containsExactly("one");
        return LocalBroker.asked(a, RequestCode.POP_MESSAGE);
    }

    private List<Asked> runtimeQuestions() {
        return LocalBroker.asked(a, RequestCode.GET_BROKER_RUNTIME_INFO);
    }

    private CompletableFuture<List<LeasedMessage>> takeHundreds() {
        return popClient.receive(new LeaseRequest("orders", 200, INVISIBLE, WAIT));
    }

    private CompletableFuture<List<LeasedMessage>> take(Duration wait) {
        return popClient.receive(new LeaseRequest("orders", 32, INVISIBLE, wait));
    }

    private static List<String> bodies(CompletableFuture<List<LeasedMessage>> taken) {
        assertThat(taken).succeedsWithin(Duration.ofSeconds(25));
        return taken.join().stream()
                .map(lease -> new String(lease.message().body(), UTF_8))
                .toList();
    }

    private void awaitPolls(int ofA, int ofB) {
        await().untilAsserted(() -> {
            assertThat(polls(a)).hasSize(ofA);
            assertThat(polls(b)).hasSize(ofB);
        });
    }

    private static List<Asked> polls(LocalServer server) {
        return LocalBroker.asked(server, RequestCode.POP_MESSAGE).stream()
                .filter(PopClientTest::isPoll)
                .toList();
    }

    private static boolean isPoll(Asked asked) {
        return !"0".equals(asked.fields().get("pollTime"));
    }

    /** Returns a TernMQ server's response. A body's text before a colon is its ordering key. */
    private Answer message(String... bodies) {
        MessageExt message = new MessageExt();
        message.setTopic("orders");
        message.setBornHost(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
        message.setStoreHost(new InetSocketAddress(InetAddress.getLoopbackAddress(), 2));
        try {
            Map<String, String> fields = Map.of(
                    "popTime",
                    Long.toString(nowMs.get()),
                    "invisibleTime",
                    Long.toString(INVISIBLE.toMillis()),
                    "reviveQid",
                    "0",
                    "hasRetries",
                    "false");
            var records = new ByteArrayOutputStream();
            for (int offset = 0; offset < bodies.length; offset++) {
                message.setBody(bodies[offset].getBytes(UTF_8));
                message.setQueueOffset(offset);
                int colon = bodies[offset].indexOf(':');
                MessageAccessor.setProperties(
                        message,
                        colon < 0 ? Map.of() : Map.of(PropertyNames.SHARDING_KEY, bodies[offset].substring(0, colon)));
                records.writeBytes(MessageDecoder.encode(message, false));
            }
            return new Answer(ResponseCode.SUCCESS, fields, records.toByteArray());
        } catch (Exception cannotBe) {
            throw new IllegalStateException(cannotBe);
        }
    }
}
