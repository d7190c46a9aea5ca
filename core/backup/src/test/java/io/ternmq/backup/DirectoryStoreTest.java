package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.BackupAdmin.Site;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC}) // Windows cannot rename a directory with an open file
@SuppressWarnings("try") // locks are only held
class DirectoryStoreTest {
    private static final String A = "a".repeat(32);
    private static final String B = "b".repeat(32);
    private static final String C = "c".repeat(32);
    private static final String HISTORY = "0123456789abcdef-0";

    @TempDir
    Path folder;

    @Test
    void thePromotedSiteTakesTheLockOfAFencedOneWhichThenChangesNothing() throws IOException {
        Path path = folder.resolve("share");
        var old = new DirectoryStore(path);
        try (Closeable oldLock = old.lock(claim(old, A, "", HISTORY))) {
            // A process knows its own locks by their paths, so the second site needs another path.
            Path elsewhere = Files.move(path, folder.resolve("elsewhere"));
            Files.createSymbolicLink(path, elsewhere);
            var promoted = new DirectoryStore(elsewhere);
            SiteClaim claim = claim(promoted, B, "", HISTORY);
            assertThatThrownBy(() -> promoted.lock(claim)).hasMessageStartingWith("another backup is running");
            old.put("old", new byte[1], 1);

            fence(promoted, A);
            try (Closeable lock = promoted.lock(claim)) {
                promoted.put("new", new byte[1], 1);
                assertThatThrownBy(() -> old.delete(List.of("new"))).hasMessageContaining("the lock is lost");
                assertThatThrownBy(() -> old.put("new", new byte[2], 2)).hasMessageContaining("the lock is lost");
                oldLock.close();
                assertThatThrownBy(() -> old.lock(claim(old, A, "", null)))
                        .hasMessageStartingWith("another backup is running");
                assertThat(promoted.list("new")).containsEntry("new", 1L);
            }
            old.lock(claim(old, A, "", null)).close();
            assertThat(old.namesAfter("backup.lock-", "", 1)).isEmpty();
        }
    }

    @Test
    void aClaimOutranksOnlyAReplacedSiteAndItsOwnServersEarlierBackup() throws IOException {
        var store = new DirectoryStore(folder);
        String ofServer = claim(store, A, "", HISTORY).holder();
        String ofClient = claim(store, A, "", null).holder();

        assertThat(claim(store, A, "", HISTORY).outranks(ofServer)).isTrue();
        assertThat(claim(store, A, "", HISTORY).outranks(ofClient)).isFalse();
        assertThat(claim(store, A, "", HISTORY).outranks("")).isFalse();
        assertThat(claim(store, A, "", "0123456789abcdef-1").outranks(ofServer)).isFalse();
        assertThat(claim(store, A, "", null).outranks(ofServer)).isFalse();
        assertThat(claim(store, A, "", null).outranks(ofClient)).isFalse();
        assertThat(claim(store, B, A, null).outranks(ofServer)).isTrue();
        assertThat(claim(store, C, B, HISTORY).outranks(ofServer)).isFalse();
        fence(store, A);
        assertThat(claim(store, C, B, HISTORY).outranks(ofClient)).isTrue();
        fence(store, B);
        assertThat(claim(store, B, A, HISTORY).outranks(ofClient)).isFalse();
    }

    @Test
    void aWriterStopsWhileItsShareIsUnmountedAndWorksAgainAfterwards() throws IOException {
        Path path = folder.resolve("share");
        var store = new DirectoryStore(path);
        try (Closeable lock = store.lock()) {
            store.put("file", new byte[] {7}, 1);
            Path unmounted = Files.move(path, folder.resolve("unmounted"));
            assertThat(store.exists("file")).isFalse();
            assertThatThrownBy(() -> store.create("round", new byte[1])).hasMessageContaining("cannot write");
            Files.createDirectory(path);

            assertThatThrownBy(() -> store.get("file", 1)).isInstanceOf(NoSuchFileException.class);
            assertThatThrownBy(() -> store.list("")).hasMessageContaining("unmounted");
            assertThatThrownBy(() -> store.put("other", new byte[1], 1)).hasMessageContaining("unmounted");
            assertThat(path).isEmptyDirectory();

            Files.delete(path);
            Files.move(unmounted, path);
            assertThat(store.get("file", 1)).containsExactly(7);
        }
        try (Closeable lock = store.lock()) {
            store.put("other", new byte[1], 1);
            assertThat(store.list("")).containsOnlyKeys("file", "other");
        }
    }

    private static SiteClaim claim(BackupStore store, String site, String predecessor, @Nullable String history) {
        return new SiteClaim(store, new Site(site, predecessor, "", List.of(), null), history);
    }

    private static void fence(BackupStore store, String site) throws IOException {
        byte[] text = new Fence(site, HISTORY, C, HISTORY).text().getBytes(StandardCharsets.ISO_8859_1);
        assertThat(store.create("fence-" + site, text)).isTrue();
    }
}
