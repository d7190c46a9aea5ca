package io.ternmq.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeTlsMode;
import io.ternmq.cluster.peer.PeerRpc;
import io.ternmq.tls.SharedSecretTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A socket gets in exactly where a gRPC call does. */
class PeerPortTest {
    private static final int TIMEOUT_MS = 60_000;
    private static final TermIndexProto MESSAGE =
            TermIndexProto.newBuilder().setTerm(7).build();

    @TempDir
    private Path directory;

    private Server server;

    @AfterEach
    void close() {
        var _ = server.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({",", ",ALLOWED", "ALLOWED,", "ALLOWED,PREFERRED", "PREFERRED,ALLOWED", "REQUIRED,PREFERRED"})
    void nodesOneStepApartConnect(@Nullable NodeTlsMode listening, @Nullable NodeTlsMode calling) throws Exception {
        NodeAddress node = listen(identity(listening, "a"), true);

        assertThat(echo(node, identity(calling, "a"))).isEqualTo(MESSAGE);
        assertThat(PeerRpc.ZONE.call(node, identity(calling, "a"), "west", TIMEOUT_MS))
                .isEqualTo("west");
    }

    @Test
    void requiredTlsKeepsOutPlainTextAndOtherSecrets() throws Exception {
        NodeAddress node = listen(identity(NodeTlsMode.REQUIRED, "a"), true);
        NodeIdentity stranger = Objects.requireNonNull(identity(NodeTlsMode.REQUIRED, "b"));
        var trustingStranger =
                new NodeIdentity(stranger.tls().getKeyManager().getKeyManager(), secret("a"), NodeTlsMode.REQUIRED);

        assertThatThrownBy(() -> echo(node, null)).hasMessageContaining("refuses connections without TLS");
        assertThatThrownBy(() -> echo(node, stranger)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> echo(node, trustingStranger)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> PeerRpc.ZONE.call(node, null)).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"ALLOWED", "REQUIRED"})
    void aPortWithOnlyGrpcIsRecognized(NodeTlsMode mode) throws Exception {
        NodeIdentity identity = identity(mode, "a");

        assertThat(PeerSocket.connect(listen(identity, false), identity, TIMEOUT_MS))
                .isNull();
    }

    private static TermIndexProto echo(NodeAddress node, @Nullable NodeIdentity identity) throws IOException {
        try (PeerSocket socket = Objects.requireNonNull(PeerSocket.connect(node, identity, TIMEOUT_MS))) {
            socket.write(MESSAGE);
            return socket.read(TermIndexProto.parser());
        }
    }

    private NodeAddress listen(@Nullable NodeIdentity identity, boolean acceptsSockets) throws IOException {
        var parameters = new Parameters();
        PeerRpc.register(Map.of(PeerRpc.ZONE, request -> request), parameters);
        if (acceptsSockets) {
            PeerPort.register(parameters, identity, TIMEOUT_MS, PeerPortTest::respond);
        }
        var builder = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        if (identity != null && identity.connectsWithTls()) {
            builder.sslContext(GrpcUtil.buildSslContextForServer(identity.tls()));
        }
        server = GrpcConfigKeys.Server.servicesCustomizer(parameters)
                .customize(builder, EnumSet.of(GrpcServices.Type.SERVER))
                .build()
                .start();
        return new NodeAddress("127.0.0.1", server.getPort()).clientAddress();
    }

    private static void respond(PeerSocket socket) {
        try (socket) {
            socket.write(socket.read(TermIndexProto.parser()));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private @Nullable NodeIdentity identity(@Nullable NodeTlsMode mode, String letter)
            throws IOException, GeneralSecurityException {
        return mode == null ? null : new NodeIdentity(secret(letter).newKeyManager(), secret(letter), mode);
    }

    private SharedSecretTls secret(String letter) throws IOException, GeneralSecurityException {
        return SharedSecretTls.read(Files.writeString(directory.resolve(letter), letter.repeat(32)));
    }
}
