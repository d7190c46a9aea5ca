package io.ternmq.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Ports for servers that are killed and started again, while other test processes look for ports, too. To each byte of a file that all of them
 * share belong four ports: who has locked the byte has them until his process ends. They lie below those that outgoing connections get.
 */
final class ReservedPorts {
    private static final int FIRST_PORT = 20_000;
    private static final int PORTS_EACH = 4;
    private static final int COUNT = 2_500;
    static final int SHARD_DISTANCE = 10;

    /** {@code --port} also opens the ports of HTTP, MQTT and Kafka, if they are free. */
    private static final int DERIVED_BELOW = 5;

    private static final int TRIES_MAX = 100;
    private static final Random RANDOM = new Random();
    private static final FileChannel LOCKS = open();

    private ReservedPorts() {}

    /** @return a port that is free, as are the two below it */
    static int take() throws IOException {
        return take(1);
    }

    /** @return a port that is free, as are the two below it and, for each more shard of a cluster, the same ones 10 above */
    static int take(int shards) throws IOException {
        return take(shards, 1);
    }

    /** @param above how many ports above each shard's are reserved as well */
    static int take(int shards, int above) throws IOException {
        for (int tried = 0; tried < TRIES_MAX; tried++) {
            int port = FIRST_PORT + RANDOM.nextInt(1, COUNT) * PORTS_EACH + 2;
            if (isOurs(port, shards, above)) {
                return port;
            }
        }
        throw new IOException("no free port after " + TRIES_MAX + " tries");
    }

    private static boolean isOurs(int port, int shards, int above) {
        return ports(port, shards, DERIVED_BELOW, above)
                        .map(each -> (each - FIRST_PORT) / PORTS_EACH)
                        .distinct()
                        .allMatch(ReservedPorts::reserves)
                && ports(port, shards, 2, 0).allMatch(ReservedPorts::isFree);
    }

    private static IntStream ports(int port, int shards, int below, int above) {
        return IntStream.range(0, shards)
                .map(shard -> port + shard * SHARD_DISTANCE)
                .flatMap(each -> IntStream.rangeClosed(each - below, each + above));
    }

    /** The lock ends with the process. */
    private static boolean reserves(int number) {
        try {
            return LOCKS.tryLock(number, 1, false) != null;
        } catch (OverlappingFileLockException ofThisProcess) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static FileChannel open() {
        try {
            return FileChannel.open(
                    Path.of(System.getProperty("java.io.tmpdir"), "ternmq-test-ports"),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
