package io.ternmq.client.lease;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Filter;
import io.ternmq.LeaseLostException;
import io.ternmq.StartAt;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.ServerClock;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.LocalBroker;
import io.ternmq.client.wire.LocalServer;
import io.ternmq.client.wire.LocalServer.Answer;
import io.ternmq.client.wire.LocalServer.Asked;
import io.ternmq.engine.GroupMember.AckListener;
import io.ternmq.engine.MemberOptions;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import org.apache.rocketmq.remoting.protocol.body.BatchAckMessageRequestBody;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AckSenderTest {
    private static final Answer DONE = Answer.ok(Map.of());
    private static final long TIMEOUT_MS = 600_000;

    private final LocalServer server = new LocalServer(asked -> null);
    private final Connections connections = new Connections(
            new ConnectionSettings(1, ConnectionLimits.DEFAULT, Optional.empty(), Optional.empty()), () -> 0);
    private final RouteCache routes = new RouteCache(
            new NameServers(connections, List.of(server.address())),
            connections,
            () -> 0,
            new ServerClock(System::currentTimeMillis),
            TIMEOUT_MS);
    private final MemberOptions member = new MemberOptions(
            "billing",
            MemberOptions.Mode.LEASED,
            Map.of("orders", Filter.all()),
            Ordering.NONE,
            Optional.empty(),
            StartAt.EARLIEST);
    private final AckSender sender = new AckSender(
            new PopContext(member, routes, connections, new KnownServers(TIMEOUT_MS), () -> 0, () -> 0, TIMEOUT_MS));
    private final Queue<Long> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void findRoute() {
        behave(asked -> null);
        assertThat(routes.readable("orders").join()).isNotEmpty();
    }

    @AfterEach
    void close() {
        connections.close();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyAcknowledgementOfConcurrentHandlersIsSentOnce(boolean delays) {
        behave(asked -> DONE);
        sender.flush(delays);
        List<PopHandle> handles =
                LongStream.range(0, 20).mapToObj(i -> handle(i * 1_000)).toList();

        LongStream.range(0, 20_000).parallel().forEach(offset -> ack(handles.get((int) offset / 1_000), offset));

        await().until(() -> acknowledged.size() == 20_000);
        assertThat(acks().stream()
                        .flatMap(asked -> offsets(asked).stream())
                        .sorted()
                        .toList())
                .isEqualTo(LongStream.range(0, 20_000).boxed().toList());
    }

    @Test
    void acknowledgementsQueuedBehindARequestAreBatchedWithinLimits() {
        PopHandle handle = handle(0);
        Asked first = sendFirst(handle);
        LongStream.rangeClosed(1, AckCall.COUNT_MAX + 2).forEach(offset -> ack(handle, offset));
        behave(asked -> DONE);

        server.answer(first, DONE);

        await().until(() -> acknowledged.size() == AckCall.COUNT_MAX + 3);
        assertThat(acks()).extracting(asked -> offsets(asked).size()).containsExactly(1, AckCall.COUNT_MAX, 2);
    }

    @Test
    void aStaleLeaseInABatchFailsOnlyItsOwnAcknowledgement() {
        PopHandle handle = handle(0);
        Asked first = sendFirst(handle);
        LongStream.of(1, 2, 3).forEach(offset -> ack(handle, offset));
        behave(asked -> offsets(asked).contains(2L) ? new Answer(ResponseCode.NO_MESSAGE, Map.of()) : DONE);

        server.answer(first, DONE);

        await().until(() -> acknowledged.size() + failures.size() == 4);
        assertThat(acknowledged).containsExactlyInAnyOrder(0L, 1L, 3L);
        assertThat(failures).containsExactly("2 " + LeaseLostException.class.getSimpleName());
    }

    @Test
    void anOffsetBeyondTheBitmapIsSentAlone() {
        PopHandle handle = handle(0);
        var _ = sendFirst(handle);

        ack(handle, 1_000_000);

        await().until(() -> acks().size() == 2);
        assertThat(acks().get(1).fields())
                .containsEntry("offset", "1000000")
                .containsEntry("extraInfo", "0 7 30000 0 0 a 0 1000000");
    }

    @Test
    void closingTheClientFailsEachAcknowledgementOnce() {
        PopHandle handle = handle(0);
        var _ = sendFirst(handle);
        ack(handle, 1);
        ack(handle, 2);

        connections.close();

        await().until(() -> failures.size() == 3);
        assertThat(failures).extracting(text -> text.charAt(0)).containsExactlyInAnyOrder('0', '1', '2');
    }

    private Asked sendFirst(PopHandle handle) {
        ack(handle, 0);
        await().until(() -> acks().size() == 1);
        return acks().get(0);
    }

    private void behave(LocalServer.Behaviour behaviour) {
        server.behave(LocalBroker.routes(Map.of("a", server.address()), behaviour));
    }

    private static PopHandle handle(long startOffset) {
        return new PopHandle(
                "orders",
                new ReceiptHandle(startOffset, 7, 30_000, 0, ReceiptHandle.OF_TOPIC, "a", 0, startOffset),
                true);
    }

    private void ack(PopHandle handle, long offset) {
        sender.ack(handle, offset, new AckListener() {
            @Override
            public void onAcknowledged() {
                acknowledged.add(offset);
            }

            @Override
            public void onAckFailed(Throwable failure) {
                failures.add(offset + " " + failure.getClass().getSimpleName());
            }
        });
    }

    private List<Asked> acks() {
        return server.asked().stream()
                .filter(asked ->
                        asked.code() == RequestCode.ACK_MESSAGE || asked.code() == RequestCode.BATCH_ACK_MESSAGE)
                .toList();
    }

    /** Decodes a batch as RocketMQ's broker does. */
    private static List<Long> offsets(Asked asked) {
        if (asked.code() == RequestCode.ACK_MESSAGE) {
            return List.of(Long.parseLong(asked.fields().get("offset")));
        }
        return BatchAckMessageRequestBody.fromJson(new String(asked.body(), UTF_8), BatchAckMessageRequestBody.class)
                .getAcks()
                .stream()
                .flatMap(row -> row.getBitSet().stream().mapToObj(bit -> row.getStartOffset() + bit))
                .toList();
    }
}
