package io.ternmq.server.cli;

import io.ternmq.backup.StandbyDirectory;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.json.JsonText;
import io.ternmq.log.DataFormat;
import io.ternmq.log.storage.DirectoryLockedException;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.file.AtomicFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Carries a command to the standby that runs in a data directory, as a file. A standby serves no users, and their store
 * may be at the lost site. So the right to promote is the right to write the directory, which holds all data anyway.
 */
final class StandbyRequests {
    static final long POLL_MS = 50;
    static final String STATUS = "STATUS";

    private static final String LOCK = "lock";
    private static final String REQUEST = "request-";
    private static final String RESPONSE = "response-";
    private static final String ERROR = "error";

    private final Path directory;

    /** @param action {@link #STATUS}, or the mode of a promotion */
    record Request(String id, String action) {}

    StandbyRequests(Path data) {
        this.directory = StandbyDirectory.work(data);
    }

    /** Makes this process the one that responds. Earlier requests are void, because a promotion is never automatic. */
    Closeable listen() throws IOException {
        Closeable lock = DiskDirectory.open(directory).lock(LOCK);
        for (Path stale : StandbyDirectory.list(directory, "(" + REQUEST + "|" + RESPONSE + ").*")) {
            Files.deleteIfExists(stale);
        }
        return lock;
    }

    /** Removes and returns the oldest request, or null. */
    @Nullable
    Request poll() throws IOException {
        for (Path file : StandbyDirectory.list(directory, REQUEST + "\\w+-(STATUS|PLANNED|NORMAL|FORCED)")) {
            if (Files.deleteIfExists(file)) {
                List<String> words = List.of(String.valueOf(file.getFileName()).split("-", -1));
                return new Request(words.get(1), words.get(2));
            }
        }
        return null;
    }

    void respond(Request request, Map<String, Object> fields) throws IOException {
        AtomicFile.replace(directory.resolve(RESPONSE + request.id), JsonText.line(fields));
    }

    void reject(Request request, String reason) throws IOException {
        respond(request, Map.of(ERROR, reason));
    }

    /** Returns the standby's response, which is a JSON object. Waits for as long as the standby runs. */
    String call(String action) throws IOException {
        Path data = directory.toAbsolutePath().resolveSibling("");
        if (!Files.exists(data.resolve(DataFormat.FOLLOWING))) {
            throw new IOException(data + " is already promoted, or was never a standby (expected: the --data of a"
                    + " running 'tern server --standby')");
        }
        if (!isListening()) {
            throw new IOException("the standby in " + data + " is not running; start it with 'tern server --standby'");
        }
        String id = UUID.randomUUID().toString().replace("-", "");
        Path response = directory.resolve(RESPONSE + id);
        Files.createFile(directory.resolve(REQUEST + id + "-" + action));
        while (!Files.exists(response) && isListening()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
        }
        if (!Files.exists(response)) {
            throw new IOException(
                    "the standby has stopped; see its log. Start it again with the same flags, and repeat the command"
                            + " if it is still a standby");
        }
        String json = Files.readString(response);
        Files.delete(response);
        String error = JsonObject.read(json).text(ERROR, "");
        if (!error.isEmpty()) {
            throw new IOException(error);
        }
        return json;
    }

    private boolean isListening() throws IOException {
        try {
            DiskDirectory.open(directory).lock(LOCK).close();
            return false;
        } catch (DirectoryLockedException held) {
            return true;
        }
    }
}
