package io.ternmq.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;

/** One process's view of files in memory, with the faults of real stores. */
public final class SimulatedStore implements BackupStore {
    /** A bucket's client repeats a request that has no response after this time. */
    static final long STALL_MS = 2_000;

    private static final long NOT_FOUND_MS = 700;

    private final SimulatedTime time;
    private final Random random;
    private final Map<String, Long> notFoundUntilMs = new HashMap<>();

    NavigableMap<String, byte[]> files;
    boolean isDown;
    boolean cachesNotFound;
    /** So many requests succeed before one stalls; negative for all. */
    int untilStall = -1;
    /** So many requests succeed before one fails, with or without its effect; negative for all. */
    int untilFailure = -1;

    public SimulatedStore(NavigableMap<String, byte[]> files, SimulatedTime time, Random random) {
        this.files = files;
        this.time = time;
        this.random = random;
    }

    private interface Request<T> {
        T run() throws IOException;
    }

    private <T> T request(Request<T> effect) throws IOException {
        boolean stalls = untilStall >= 0 && time.mayWait() && untilStall-- == 0;
        boolean fails = untilFailure >= 0 && untilFailure-- == 0;
        if (isDown || (fails && random.nextBoolean())) {
            throw new IOException("the store is down");
        }
        if (stalls && random.nextBoolean()) {
            var _ = effect.run(); // only the response is lost, and the client repeats the request
        }
        if (stalls || (time.mayWait() && random.nextInt(10) == 0)) {
            time.pass(stalls ? STALL_MS : random.nextInt(60));
        }
        T result = effect.run();
        if (fails) {
            throw new IOException("the store's response is lost");
        }
        return result;
    }

    private byte[] lookUp(String name) {
        if (notFoundUntilMs.getOrDefault(name, 0L) > time.nowMs()) {
            return null;
        }
        if (cachesNotFound && !files.containsKey(name)) {
            notFoundUntilMs.put(name, time.nowMs() + NOT_FOUND_MS);
        }
        return files.get(name);
    }

    @Override
    public String location() {
        return "store";
    }

    @Override
    public Closeable lock() {
        return () -> {};
    }

    @Override
    public Map<String, Long> list(String prefix) throws IOException {
        return request(() -> {
            Map<String, Long> sizes = new HashMap<>();
            files.subMap(prefix, prefix + "~").forEach((name, bytes) -> sizes.put(name, (long) bytes.length));
            return sizes;
        });
    }

    @Override
    public List<String> namesAfter(String prefix, String after, int countMax) throws IOException {
        return request(
                () -> files.subMap(after.isEmpty() ? prefix : after, false, prefix + "~", false).keySet().stream()
                        .limit(countMax)
                        .toList());
    }

    @Override
    public boolean exists(String name) throws IOException {
        return request(() -> lookUp(name) != null);
    }

    @Override
    public byte[] get(String name, int bytesMax) throws IOException {
        byte[] bytes = request(() -> lookUp(name));
        if (bytes == null) {
            throw new NoSuchFileException(name);
        }
        return bytes.clone();
    }

    @Override
    public void put(String name, byte[] bytes, int length) throws IOException {
        notFoundUntilMs.remove(name);
        byte[] _ = request(() -> files.put(name, Arrays.copyOf(bytes, length)));
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        notFoundUntilMs.remove(name);
        return request(() -> files.putIfAbsent(name, bytes) == null);
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        boolean _ = request(() -> files.keySet().removeAll(Set.copyOf(names)));
    }
}
