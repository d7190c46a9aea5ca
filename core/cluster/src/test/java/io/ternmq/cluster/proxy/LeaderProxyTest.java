package io.ternmq.cluster.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioIoHandler;
import io.ternmq.cluster.proxy.LeaderProxy.Mode;
import io.ternmq.cluster.proxy.LeaderProxy.ServingNode;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.net.EventLoops;
import io.ternmq.protocol.net.NioListener;
import io.ternmq.protocol.net.UnreadResponses;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients of a node that does not lead, by plain connections. */
class LeaderProxyTest {
    private static final EventLoops LOOPS =
            EventLoops.of(new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory()), NioListener::new);
    private static final String HOST = InetAddress.getLoopbackAddress().getHostAddress();

    private static final int ACCEPT_MS_MAX = 30_000;

    private final AtomicReference<@Nullable ServingNode> leader = new AtomicReference<>();
    private final AtomicBoolean expectsLeader = new AtomicBoolean(true);
    private final AtomicBoolean admits = new AtomicBoolean(true);
    private int port;
    private static final UnreadResponses.Settings READERS =
            new UnreadResponses.Settings(MemoryBudget.ofHeap().open(() -> 0), () -> 30_000);

    private ServerSocket serving;
    private LeaderProxy leaderProxy;

    @BeforeEach
    void open() throws IOException {
        serving = listen(0);
        port = FreePorts.take();
        leaderProxy = new LeaderProxy(
                LOOPS,
                READERS,
                (client, index) -> admits.get(),
                new LeaderProxy.ConnectListener() {},
                HOST,
                List.of(port),
                leader::get,
                expectsLeader::get);
        leaderProxy.listen();
    }

    @AfterAll
    static void stopLoops() {
        LOOPS.close();
    }

    @AfterEach
    void close() throws IOException {
        leaderProxy.close();
        serving.close();
    }

    private static ServerSocket listen(int port) throws IOException {
        var socket = new ServerSocket(port, 50, InetAddress.getByName(HOST));
        socket.setSoTimeout(ACCEPT_MS_MAX);
        return socket;
    }

    private void comeAndGo() throws IOException {
        try (var client = new Socket(HOST, port)) {
            leave(client);
        }
    }

    /** Returns when the relay has noticed. */
    private static void leave(Socket client) throws IOException {
        client.shutdownOutput();
        assertThat(client.getInputStream().read()).isEqualTo(-1);
    }

    private ServingNode there() {
        return new ServingNode(HOST, List.of(serving.getLocalPort()), 0);
    }

    private static void write(Socket to, String text) throws IOException {
        to.getOutputStream().write(text.getBytes(US_ASCII));
    }

    private static String read(Socket from, int length) throws IOException {
        return new String(from.getInputStream().readNBytes(length), US_ASCII);
    }

    @Test
    void aClientWaitsForTheNextLeader() throws IOException {
        try (var client = new Socket(HOST, port)) {
            write(client, "ask");
            leader.set(there());
            try (Socket server = serving.accept()) {
                assertThat(read(server, 3)).isEqualTo("ask");
                write(server, "answer");
                assertThat(read(client, 6)).isEqualTo("answer");
            }
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aNodeThatFindsNoLeaderSendsClientsAway() throws IOException {
        expectsLeader.set(false);
        try (var client = new Socket(HOST, port)) {
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aRequestIsForgottenWhenItsClientHasGoneElsewhere() throws IOException {
        try (var gone = new Socket(HOST, port);
                var next = new Socket(HOST, port)) {
            write(gone, "first");
            leave(gone);
            write(next, "again");
            leader.set(there());
            try (Socket server = serving.accept()) {
                assertThat(read(server, 5)).isEqualTo("again");
            }
        }
    }

    @Test
    void aNodeThatEndsHandsOnTheAnswerThatIsUnderWay() throws Exception {
        leader.set(there());
        try (var client = new Socket(HOST, port)) {
            write(client, "ask");
            try (Socket server = serving.accept()) {
                assertThat(read(server, 3)).isEqualTo("ask");
                Thread end = new Thread(leaderProxy::close);
                end.start();
                write(server, "answer");
                assertThat(read(client, 6)).isEqualTo("answer");
                assertThat(client.getInputStream().read()).isEqualTo(-1);
                end.join();
            }
        }
    }

    @Test
    void theLocalServerGetsTheClientsThatCameBeforeItStarted() throws Exception {
        try (var duringElection = new Socket(HOST, port)) {
            write(duringElection, "first");
            comeAndGo(); // the client was accepted before
            leaderProxy.setMode(Mode.HOLD);
            leader.set(new ServingNode(HOST, List.of(port), 0));
            try (var duringStart = new Socket(HOST, port)) {
                write(duringStart, "second");
                Channel listener = echo(leaderProxy.localLoops(), port);
                leaderProxy.setMode(Mode.LOCAL);
                assertThat(read(duringElection, 5)).isEqualTo("first");
                assertThat(read(duringStart, 6)).isEqualTo("second");
                listener.close().sync();
            }
        }
    }

    @Test
    void oneListenerServesEveryLeadership() throws Exception {
        leader.set(there());
        Channel listener = echo(leaderProxy.localLoops(), port);
        for (int term = 0; term < 2; term++) {
            leaderProxy.setMode(Mode.LOCAL);
            try (var served = new Socket(HOST, port)) {
                write(served, "here");
                assertThat(read(served, 4)).isEqualTo("here");
            }
            leaderProxy.setMode(Mode.HOLD);
            try (var late = new Socket(HOST, port)) {
                write(late, "there");
                leaderProxy.setMode(Mode.PROXY);
                try (Socket server = serving.accept()) {
                    assertThat(read(server, 5)).isEqualTo("there");
                }
            }
        }
        listener.close().sync();
    }

    @Test
    void aLocalServerBindsOnlyAFreePortOfTheProxy() {
        EventLoops local = leaderProxy.localLoops();
        Channel listener = echo(local, port);
        assertThatThrownBy(() -> echo(local, port)).hasMessageContaining("Address already in use");
        assertThatThrownBy(() -> echo(local, serving.getLocalPort())).hasMessageContaining("one of [" + port + "]");
        listener.close().syncUninterruptibly();
    }

    private static Channel echo(EventLoops loops, int port) {
        return loops.listen(
                HOST,
                port,
                WriteBufferWaterMark.DEFAULT,
                true,
                client -> client.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext context, Object bytes) {
                        var _ = context.writeAndFlush(bytes);
                    }
                }));
    }

    @Test
    void onlyConnectionsToAFormerLeaderAreStale() throws IOException {
        leader.set(there());
        try (var client = new Socket(HOST, port);
                Socket server = serving.accept()) {
            leaderProxy.closeStaleConnections();
            write(client, "ask");
            assertThat(read(server, 3)).isEqualTo("ask");
            leader.set(null);
            leaderProxy.closeStaleConnections();
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aClientThatIsNotAdmittedIsDisconnected() throws IOException {
        leader.set(there());
        admits.set(false);
        try (var client = new Socket(HOST, port)) {
            client.setSoTimeout(ACCEPT_MS_MAX);
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aReservedPortCannotBeBoundAndRefusesClients() throws IOException {
        leaderProxy.reserve();
        assertThatThrownBy(() -> new Socket(HOST, port)).isInstanceOf(ConnectException.class);
        try (var other = new LeaderProxy(
                LOOPS,
                READERS,
                (client, index) -> admits.get(),
                new LeaderProxy.ConnectListener() {},
                HOST,
                List.of(port),
                leader::get,
                expectsLeader::get)) {
            leaderProxy.listen();
            assertThatThrownBy(other::reserve).hasMessageContaining(HOST + ":" + port + " cannot be listened on");
        }
    }

    /** A closed port is not free at once where somebody connects at that moment. */
    @Test
    void thePortsAreFreeEachTimeWhileClientsCome() throws Exception {
        var ended = new AtomicBoolean();
        Thread clients = new Thread(() -> {
            while (!ended.get()) {
                try (var client = new Socket(HOST, port)) {
                    client.getOutputStream().write(1);
                } catch (IOException e) {
                    // nobody listens for the moment
                }
            }
        });
        clients.start();
        try {
            for (int i = 0; i < 100; i++) {
                leaderProxy.reserve();
                leaderProxy.listen();
            }
        } finally {
            ended.set(true);
            clients.join();
        }
    }
}
