package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.SettingException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are to begin a cluster, and cannot. */
class ClusterFoundingTest {
    private static final long LONGEST_MINUTES = 4;

    @TempDir
    private Path folder;

    @Test
    void bothReportTheDifferences() throws Exception {
        List<Integer> ports = NodePorts.find(2);
        String nodes = "127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1);
        CompletableFuture<Throwable> three = start("three", ports.get(0), nodes, 3);
        CompletableFuture<Throwable> two = start("two", ports.get(1), nodes, 2);
        assertThat(three.get(LONGEST_MINUTES, TimeUnit.MINUTES))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("cluster.shards: 3, and 2 on 127.0.0.1:" + ports.get(1));
        assertThat(two.get(LONGEST_MINUTES, TimeUnit.MINUTES))
                .isInstanceOf(SettingException.class)
                .hasMessageContaining("cluster.shards: 2, and 3 on 127.0.0.1:" + ports.get(0));
    }

    @Test
    void aNodeThatWaitsForTheOthersCanBeStopped() throws Exception {
        List<Integer> ports = NodePorts.find(2);
        ServerConfig serverConfig =
                settings("waits", ports.get(0), "127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1), 1);
        var asked = new CountDownLatch(2);
        var answers = new AtomicBoolean();
        CompletableFuture<Throwable> start = start(serverConfig, () -> {
            answers.set(isAnswered(ports.get(0))); // whoever starts the others may wait for that
            asked.countDown();
            return asked.getCount() == 0;
        });
        assertThat(start.get(LONGEST_MINUTES, TimeUnit.MINUTES))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("stopped while waiting for other nodes");
        assertThat(answers).isTrue();
    }

    private static boolean isAnswered(int port) {
        try (var connection = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return connection.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private CompletableFuture<Throwable> start(String name, int port, String nodes, int shards) {
        return start(settings(name, port, nodes, shards), () -> false);
    }

    private static CompletableFuture<Throwable> start(ServerConfig serverConfig, BooleanSupplier stopped) {
        return CompletableFuture.supplyAsync(
                () -> catchThrowable(
                        () -> ClusteredServer.start(serverConfig, stopped).close()),
                task -> new Thread(task).start());
    }

    private ServerConfig settings(String name, int port, String nodes, int shards) {
        return ServerFixture.settings(
                folder.resolve(name),
                "broker.port=" + port,
                "grpc.enabled=false",
                "http.enabled=false",
                "mqtt.enabled=false",
                "cluster.nodes=" + nodes,
                "cluster.shards=" + shards);
    }
}
