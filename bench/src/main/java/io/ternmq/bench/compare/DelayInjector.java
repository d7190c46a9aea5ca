package io.ternmq.bench.compare;

import io.ternmq.bench.measure.DelaySwitch;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Gives a cluster slower links and disks while a {@link DelaySwitch} is on. Many kernels lack netem, hence proxies. */
final class DelayInjector implements Closeable {
    private static final int PROXY_OFFSET = 10_000;

    private final List<DelayingProxy> proxies = new ArrayList<>();
    private final Path library;
    private final Path switchFile;

    DelayInjector(Path work, List<Integer> peerPorts, int linkUs, int fsyncUs)
            throws IOException, InterruptedException {
        Path directory = Directories.recreate(work.resolve("delays"));
        library = compile(directory, peerPorts, fsyncUs);
        switchFile = directory.resolve("switch");
        var delays = new DelaySwitch(switchFile);
        for (int port : peerPorts) {
            proxies.add(new DelayingProxy(port + PROXY_OFFSET, port, () -> delays.isOn() ? linkUs * 1_000L : 0));
        }
    }

    private static Path compile(Path directory, List<Integer> peerPorts, int fsyncUs)
            throws IOException, InterruptedException {
        try (InputStream source = Objects.requireNonNull(DelayInjector.class.getResourceAsStream("delays.c"))) {
            Files.copy(source, directory.resolve("delays.c"));
        }
        List<String> command =
                new ArrayList<>(List.of("gcc", "-shared", "-fPIC", "-O1", "-o", "delays.so", "delays.c"));
        command.add("-DPEER_PORTS=" + peerPorts.stream().map(String::valueOf).collect(Collectors.joining(",")));
        command.add("-DPROXY_OFFSET=" + PROXY_OFFSET);
        command.add("-DFSYNC_US=" + fsyncUs);
        Process gcc = new ProcessBuilder(command)
                .directory(directory.toFile())
                .inheritIO()
                .start();
        if (gcc.waitFor() != 0) {
            throw new IOException("gcc could not compile delays.c; its messages are above");
        }
        return directory.resolve("delays.so");
    }

    Path switchFile() {
        return switchFile;
    }

    Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library.toString(), "DELAY_SWITCH", switchFile.toString());
    }

    /** Call once the cluster has a leader. A library that cannot be preloaded causes only a warning. */
    void requireInUse() throws IOException {
        if (proxies.stream().noneMatch(DelayingProxy::wasUsed)) {
            throw new IOException("no node connected through a proxy (expected: " + library + " is preloaded)");
        }
    }

    @Override
    public void close() throws IOException {
        for (DelayingProxy proxy : proxies) {
            proxy.close();
        }
    }
}
