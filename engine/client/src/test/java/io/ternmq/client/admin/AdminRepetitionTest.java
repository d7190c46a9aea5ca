package io.ternmq.client.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.client.offset.OffsetClient;
import io.ternmq.client.route.NameServers;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.route.ServerClock;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.LocalServer;
import io.ternmq.client.wire.LocalServer.Answer;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.remoting.AdminCallResponse;
import io.ternmq.protocol.remoting.ResponseCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The server closes connections instead of responding, as a node does when its leader changes. */
class AdminRepetitionTest {
    private static final long TIMEOUT_MS = 60_000;
    private static final Answer TRUE = new Answer(
            ResponseCode.SUCCESS,
            Map.of(),
            RecordCodec.encode(new AdminCallResponse(RecordCodec.encode(true), null, List.of(), List.of(), List.of())));

    private final LocalServer server = new LocalServer(_ -> null);
    private final Connections connections = new Connections(
            new ConnectionSettings(1, ConnectionLimits.DEFAULT, Optional.empty(), Optional.empty()), System::nanoTime);

    @AfterEach
    void close() {
        server.close();
        connections.close();
    }

    @Test
    void aQueryIsRepeated() {
        assertThat(closingAtFirst(2, TRUE).cluster().offersWrites()).isTrue();
    }

    @Test
    void anIdempotentChangeIsRepeated() {
        assertThat(closingAtFirst(1, TRUE).cluster().finalizeUpgrade(8)).isTrue();
    }

    @Test
    void anotherChangeIsNotRepeated() {
        assertThatThrownBy(() -> closingAtFirst(1, TRUE).cluster().removeNode("a:10911"))
                .isInstanceOf(OutcomeUnknownException.class);
        assertThat(server.asked()).hasSize(1);
    }

    @Test
    void aRejectedRepetitionLeavesTheOutcomeUnknown() {
        var rejection = new Answer(ResponseCode.SERVICE_NOT_AVAILABLE, Map.of());

        assertThatThrownBy(() -> closingAtFirst(1, rejection).cluster().finalizeUpgrade(8))
                .isInstanceOf(OutcomeUnknownException.class);
        assertThat(server.asked()).hasSize(2);
    }

    @Test
    void theRepetitionsEnd() {
        assertThatThrownBy(() -> closingAtFirst(100, TRUE).cluster().offersWrites())
                .hasMessageEndingWith("closed the connection");
        assertThat(server.asked()).hasSize(3);
    }

    private ServerAdmin closingAtFirst(int requests, Answer later) {
        server.behave(_ -> {
            if (server.asked().size() > requests) {
                return later;
            }
            server.disconnectAll();
            return null;
        });
        var nameServers = new NameServers(connections, List.of(server.address()));
        var routes = new RouteCache(
                nameServers, connections, System::nanoTime, new ServerClock(System::currentTimeMillis), TIMEOUT_MS);
        return new RemotingAdmin(nameServers, connections, routes, new OffsetClient(routes, TIMEOUT_MS), TIMEOUT_MS)
                .serverAdmin(Duration.ofMillis(TIMEOUT_MS));
    }
}
