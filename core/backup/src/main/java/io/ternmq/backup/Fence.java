package io.ternmq.backup;

import io.ternmq.admin.ServerAdmin;
import io.ternmq.protocol.file.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A standby's claim to replace a site. In a store, it is the file {@code fence-SITE}, which only the first claim
 * creates and nothing deletes. Its text is the four components, with a space between them.
 *
 * @param history the name of the replaced site's history
 * @param successor the id of the site that the standby becomes
 * @param successorHistory the history that begins if the standby lacks some of the site's log
 */
public record Fence(String site, String history, String successor, String successorHistory) {
    private static final String PREFIX = "fence-";
    private static final int BYTES_MAX = 1_024;
    private static final String HISTORY = "([0-9a-f]{16}-\\d{1,9}(?:-[0-9a-f]{1,8})?)";
    private static final Pattern WORDS = Pattern.compile("(\\w+) " + HISTORY + " ([0-9a-f]{32}) " + HISTORY);

    public String text() {
        return String.join(" ", site, history, successor, successorHistory);
    }

    public static Fence parse(String text) throws IOException {
        Matcher words = WORDS.matcher(text);
        if (!words.matches()) {
            throw new CorruptFileException("a fence is corrupt");
        }
        return new Fence(words.group(1), words.group(2), words.group(3), words.group(4));
    }

    /** Returns null if no standby has replaced the site. */
    public static @Nullable Fence read(BackupStore store, String site) throws IOException {
        try {
            return parse(new String(store.get(PREFIX + site, BYTES_MAX), StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException none) {
            return null;
        }
    }

    public static List<Fence> all(BackupStore store) throws IOException {
        List<Fence> all = new ArrayList<>();
        for (String name : store.list(PREFIX).keySet()) {
            Fence fence =
                    name.endsWith(AtomicFile.TEMPORARY_SUFFIX) ? null : read(store, name.substring(PREFIX.length()));
            if (fence != null) {
                all.add(fence);
            }
        }
        return all;
    }

    /** Stores the claim unless there is an earlier one, and returns the one that has won. */
    public Fence write(BackupStore store) throws IOException {
        // An empty mount point or a mistyped prefix would accept a fence that the site never sees.
        if (BackupManifest.ids(store).isEmpty()) {
            throw new IOException(store.location() + ": no backup (expected: the first site's backup.destination)");
        }
        if (store.create(PREFIX + site, text().getBytes(StandardCharsets.ISO_8859_1))) {
            return this;
        }
        Fence first = read(store, site);
        if (first == null) {
            throw new IOException(store.location() + ": the file " + PREFIX + site + " exists, but cannot be read");
        }
        return first;
    }

    /** Fences every shard of the site, and returns the successor that has won. The metadata shard decides that. */
    public String apply(ServerAdmin source) {
        String winner = successor;
        RuntimeException failure = null;
        for (String shard : source.shards()) {
            try {
                winner = source.shard(shard).backups().fence(site, winner);
            } catch (RuntimeException e) { // a shard without a leader must not keep the others writable
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return winner;
    }
}
