package io.ternmq.http.api;

import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** REST resource for the host's disk and memory usage. */
public final class HostResource {
    private final Path directory;

    public HostResource(Path directory) {
        this.directory = directory;
    }

    public record Host(long diskBytes, long diskFreeBytes, long heapBytes, long heapUsedBytes) {}

    public List<Operation> operations() {
        return List.of(Operation.get(HttpCall.BASE + "/host", "Returns the server's disk and memory usage.")
                .returns(Host.class, (call, admin) -> host()));
    }

    private Host host() {
        try {
            Path existing = directory.toAbsolutePath();
            while (!Files.exists(existing) && existing.getParent() != null) { // the directory may not exist yet
                existing = existing.getParent();
            }
            FileStore disk = Files.getFileStore(existing);
            MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
            return new Host(disk.getTotalSpace(), disk.getUsableSpace(), heap.getMax(), heap.getUsed());
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the disk usage of " + directory, e);
        }
    }
}
