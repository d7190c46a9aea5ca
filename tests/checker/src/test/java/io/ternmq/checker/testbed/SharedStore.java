package io.ternmq.checker.testbed;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Type;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** The backup destination of two sites: a disk of its own, which each site reaches by a symbolic link. Thread-safe. */
final class SharedStore {
    private static final int DISK_MIB = 700;
    private static final String DESTINATION = "tern";

    private final Path directory;
    private final Disk disk;
    private final Recorder recorder;

    SharedStore(Testbed testbed, List<String> sites) {
        directory = testbed.scratch().resolve("store");
        disk = new Disk(directory, DISK_MIB);
        recorder = testbed.recorder();
        sites.forEach(site -> link(site, directory));
    }

    Disk disk() {
        return disk;
    }

    Path destination(String site) {
        return mountPoint(site).resolve(DESTINATION);
    }

    private Path mountPoint(String site) {
        return directory.resolveSibling("store-at-" + site);
    }

    /** Makes the link point to itself, so that every access fails with an error, as on a broken network mount. */
    Network.Cut cut(String site) {
        Recorder.Call outage = recorder.invoke(Operation.of(site, Type.STORE_OUTAGE));
        link(site, mountPoint(site));
        return () -> {
            link(site, directory);
            outage.complete(Outcome.OK);
        };
    }

    private synchronized void link(String site, Path target) {
        try {
            Path next = Files.createSymbolicLink(directory.resolveSibling("next-link"), target);
            Files.move(next, mountPoint(site), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long fenceCount() {
        return list(directory.resolve(DESTINATION), "fence-").size();
    }

    static List<Path> list(Path parent, String prefix) {
        try (Stream<Path> files = Files.list(parent)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
