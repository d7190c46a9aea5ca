package io.ternmq.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A network namespace for each of some servers, as if each had a machine of its own, on a bridge to this process. What goes between them can be
 * dropped. Needs Linux, root, {@code ip} and {@code nft}.
 */
final class NodeNetwork implements AutoCloseable {
    private static final int FIRST_HOST = 11;
    private static final int SECONDS_MAX = 30;

    private final String name;
    private final String subnet;
    private final int count;

    private NodeNetwork(int count) {
        // Not the process id: tests of one process have networks at the same time, and closing deletes by name.
        int id = ThreadLocalRandom.current().nextInt(1 << 30, Integer.MAX_VALUE);
        this.name = "tern" + Integer.toString(id, Character.MAX_RADIX);
        this.subnet = "10." + (100 + id % 100) + "." + id / 100 % 250 + ".";
        this.count = count;
    }

    /** @return nothing where this machine does not allow it */
    static Optional<NodeNetwork> open(int count) {
        return open(count, true);
    }

    /** @param cuts whether {@link #isolate} is needed, and so {@code nft} */
    static Optional<NodeNetwork> open(int count, boolean cuts) {
        var network = new NodeNetwork(count);
        try {
            if (cuts) {
                run("nft", "--version");
            }
            network.make();
            return Optional.of(network);
        } catch (IOException e) {
            System.err.println("Without network namespaces, so no partitions: " + e.getMessage());
            network.close();
            return Optional.empty();
        }
    }

    private void make() throws IOException {
        run("ip", "link", "add", name, "type", "bridge");
        run("ip", "addr", "add", subnet + "1/24", "dev", name);
        run("ip", "link", "set", name, "up");
        for (int i = 0; i < count; i++) {
            String link = name + i;
            run("ip", "netns", "add", link);
            run("ip", "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", link);
            run("ip", "link", "set", link, "master", name, "up");
            inside(i, "ip", "link", "set", "lo", "up");
            inside(i, "ip", "addr", "add", host(i) + "/24", "dev", "eth0");
            inside(i, "ip", "link", "set", "eth0", "up");
        }
    }

    String host(int node) {
        return subnet + (FIRST_HOST + node);
    }

    /** @return how a command begins that is to run there */
    List<String> enter(int node) {
        // 'ip netns exec' would give each process mounts of its own, which keep a disk in use that was replaced
        return List.of("nsenter", "--net=/run/netns/" + name + node);
    }

    /** Drops all packets between the node and the other nodes. Clients still reach it. */
    void isolate(int node) {
        String others = IntStream.range(0, count)
                .filter(other -> other != node)
                .mapToObj(this::host)
                .collect(Collectors.joining(", ", "{ ", " }"));
        try {
            inside(node, "nft", "add", "table", "inet", "cut");
            inside(node, "nft", "add chain inet cut out { type filter hook output priority 0; }");
            inside(node, "nft", "add chain inet cut in { type filter hook input priority 0; }");
            drop(node, "out ip daddr " + others);
            drop(node, "in ip saddr " + others);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Drops all that the node sends to this process. Other namespaces still reach it. */
    void hideFromClients(int node) {
        try {
            inside(node, "ip", "route", "add", "blackhole", subnet + "1/32");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void drop(int node, String what) throws IOException {
        inside(node, "nft", "add rule inet cut " + what + " drop");
    }

    private void inside(int node, String... command) throws IOException {
        var whole = new ArrayList<>(enter(node));
        whole.addAll(List.of(command));
        run(whole.toArray(String[]::new));
    }

    private static void run(String... command) throws IOException {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IOException(String.join(" ", command) + ": " + said.strip());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    /** The servers must have ended. */
    @Override
    public void close() {
        for (int i = 0; i < count; i++) {
            runQuietly("ip", "netns", "delete", name + i);
        }
        runQuietly("ip", "link", "delete", name);
    }

    private static void runQuietly(String... command) {
        try {
            run(command);
        } catch (IOException e) {
            // not made
        }
    }
}
