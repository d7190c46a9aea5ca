package io.ternmq.server;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Finds ports for nodes of a cluster, which need several close to each other. They lie below the ephemeral range, where an outgoing
 * connection could take one while its node is stopped. The UDP port at the start of a block reserves the block against other test
 * processes.
 */
public final class NodePorts {
    private static final int FIRST = 15_000;
    private static final int BLOCKS = 156;

    /** Enough for three shards. */
    private static final int BLOCK_SIZE = 32;

    /** {@code --port} opens Kafka's port five below the broker's. */
    private static final int BELOW = 5;

    /** More blocks than one process uses at a time, and few enough that three processes leave half free. */
    private static final int RESERVED_MAX = 24;

    private static final Queue<DatagramSocket> RESERVATIONS = new ArrayDeque<>();

    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() % BLOCKS));

    private NodePorts() {}

    /** @return the broker port of each node; those of its shards, and the ones around them, are free as well */
    public static List<Integer> find(int nodes) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int tries = 0; ports.size() < nodes; tries++) {
            if (tries == BLOCKS) {
                throw new IOException("no free ports from " + FIRST + " on");
            }
            int first = FIRST + NEXT.getAndIncrement() % BLOCKS * BLOCK_SIZE;
            if (reserve(first) && IntStream.range(first, first + BLOCK_SIZE).allMatch(NodePorts::isFree)) {
                ports.add(first + BELOW);
            }
        }
        return ports;
    }

    private static synchronized boolean reserve(int port) {
        try {
            RESERVATIONS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (IOException reserved) {
            return false;
        }
        if (RESERVATIONS.size() > RESERVED_MAX) {
            RESERVATIONS.remove().close();
        }
        return true;
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket(port)) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
