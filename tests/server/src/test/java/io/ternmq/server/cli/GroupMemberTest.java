package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Filter;
import io.ternmq.StartAt;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.cli.client.CliMessage;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.client.MessageSender;
import io.ternmq.cli.client.QueueAccess;
import io.ternmq.cli.client.QueueAccess.Member;
import io.ternmq.cli.client.ServerQueue;
import io.ternmq.client.route.ServerList;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupMemberTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration QUIET = SHORT.multipliedBy(4);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int QUEUES = 4;

    @TempDir
    private Path folder;

    private ServerFixture server;
    private CliConnection connection;

    @BeforeEach
    void start() {
        server = ServerFixture.startOnReservedPort(folder);
        HostPort address = new HostPort("127.0.0.1", server.server().nameServerPort());
        connection = new CliConnection(new CliConnection.Options(
                ServerList.of(List.of(address)),
                TIMEOUT,
                SystemEpochClock.INSTANCE,
                SystemNanoClock.INSTANCE,
                Optional.empty(),
                Optional.empty()));
        new ServerCommands(server.address()).succeed("topic create T --queues " + QUEUES);
    }

    @AfterEach
    void stop() {
        connection.close();
        server.close();
    }

    @Test
    void twoMembersShareTheQueuesAndTheLastOneTakesAll() {
        try (Member first = member()) {
            first.join();
            send(QUEUES);
            assertThat(bodies(first, QUEUES)).hasSize(QUEUES);
            try (Member second = member()) {
                second.join();
                await().atMost(PATIENCE).untilAsserted(() -> {
                    send(QUEUES);
                    List<String> atFirst = bodies(first);
                    List<String> atSecond = bodies(second);
                    assertThat(atFirst).hasSize(QUEUES / 2);
                    assertThat(atSecond).hasSize(QUEUES / 2).doesNotContainAnyElementsOf(atFirst);
                });
            }
            await().atMost(PATIENCE).untilAsserted(() -> {
                send(QUEUES);
                assertThat(bodies(first)).hasSize(QUEUES);
            });
        }
    }

    @Test
    void unacknowledgedMessagesAreRedelivered() {
        send(1);
        try (Member member = member()) {
            member.join();
            assertThat(member.next(TIMEOUT)).isNotNull();
        }
        try (Member member = member()) {
            member.join();
            assertThat(member.next(TIMEOUT)).isNotNull();
            member.acknowledge();
        }
        try (Member member = member()) {
            member.join();
            assertThat(member.next(SHORT)).isNull();
        }
    }

    @Test
    void followsAResetWhileItRuns() {
        send(QUEUES);
        try (Member member = member()) {
            member.join();
            assertThat(bodies(member, QUEUES)).hasSize(QUEUES);
            new ServerCommands(server.address()).succeed("group reset G --topic T --to earliest");
            assertThat(bodies(member, QUEUES)).hasSize(QUEUES);
        }
    }

    @Test
    void wakesUpForWhateverComesWhileItWaits() throws Exception {
        try (Member member = member()) {
            member.join();
            assertThat(member.next(SHORT)).isNull();
            var sender = new Thread(() -> send(1));
            sender.start();
            assertThat(member.next(TIMEOUT)).isNotNull();
            sender.join();
            member.wakeUp();
            assertThat(member.next(TIMEOUT)).isNull();
        }
    }

    @Test
    void goesOnAfterTheServerWasRestarted() {
        try (Member member = member()) {
            member.join();
            assertThat(member.next(SHORT)).isNull();
            int port = server.server().brokerPort();
            server.close();
            server = ServerFixture.start(folder, "broker.port=" + port);
            send(1);
            assertThat(member.next(PATIENCE)).isNotNull();
        }
    }

    @Test
    void commitsOnlyTheAcknowledgedPartOfABatch() {
        send(3 * QUEUES);
        List<String> seen = new ArrayList<>();
        try (Member member = member()) {
            member.join();
            MessageDetails first = member.next(TIMEOUT);
            seen.add(first.queueId() + "/" + first.queueOffset());
            assertThat(member.next(TIMEOUT).reconsumeTimes()).isZero();
        }
        try (Member member = member()) {
            member.join();
            while (seen.size() < 3 * QUEUES) {
                MessageDetails message = member.next(TIMEOUT);
                assertThat(message.reconsumeTimes()).isZero();
                seen.add(message.queueId() + "/" + message.queueOffset());
            }
        }
        assertThat(seen).doesNotHaveDuplicates();
    }

    @Test
    void aConsumedMessageHasTheFieldsOfABrowsedOne() {
        var sender = new MessageSender(connection, "T");
        Map<String, String> properties = Map.of("TAGS", "paid", "KEYS", "a b", "region", "east");
        connection.await(sender.send(sender.prepare(new CliMessage("T", properties, new byte[] {1}))));
        try (Member member = member()) {
            member.join();
            MessageDetails consumed = member.next(TIMEOUT);
            assertThat(connection.readableQueues("T").stream()
                            .flatMap(queue -> connection.read(queue, 0, 1).messages().stream()))
                    .singleElement()
                    .usingRecursiveComparison()
                    .isEqualTo(consumed);
        }
    }

    private Member member() {
        var subscription = new QueueAccess.Subscription("G", "T", Filter.all(), StartAt.EARLIEST);
        return new ServerQueue(connection, () -> PatientClient.open("tern://" + server.address()))
                .member(subscription, notice -> {});
    }

    /** Everything until nothing more comes for a while. */
    private static List<String> bodies(Member member) {
        return bodies(member, 0);
    }

    /** Waits longer for the first {@code expected} messages. */
    private static List<String> bodies(Member member, int expected) {
        List<String> bodies = new ArrayList<>();
        MessageDetails message = member.next(expected > 0 ? PATIENCE : QUIET);
        while (message != null) {
            bodies.add(message.queueId() + "/" + message.queueOffset());
            message = member.next(bodies.size() < expected ? PATIENCE : QUIET);
        }
        return bodies;
    }

    private void send(int count) {
        var sender = new MessageSender(connection, "T");
        for (int i = 0; i < count; i++) {
            connection.await(sender.send(
                    sender.prepare(new CliMessage("T", Map.of(), ("m" + i).getBytes(StandardCharsets.UTF_8)))));
        }
    }
}
