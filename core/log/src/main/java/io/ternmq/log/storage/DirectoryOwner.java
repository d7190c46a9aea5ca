package io.ternmq.log.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The user who owns a directory. What root writes there, typically with {@code sudo}, is given to that user, because
 * a server that runs as that user could not open it otherwise. Does nothing for other writers, or without Unix owners.
 */
public final class DirectoryOwner {
    private static final int ROOT = 0;
    private static final String UID = "unix:uid";
    private static final String GID = "unix:gid";

    private final Path existing;
    private final Path directory;
    private final int uid;
    private final int gid;

    private DirectoryOwner(Path existing, Path directory, int uid, int gid) {
        this.existing = existing;
        this.directory = directory;
        this.uid = uid;
        this.gid = gid;
    }

    /** Returns the owner of the directory, or of its nearest parent if it does not exist yet. */
    public static DirectoryOwner of(Path path) throws IOException {
        Path directory = path.toAbsolutePath().normalize();
        Path existing = directory;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        boolean hasOwners =
                existing.getFileSystem().supportedFileAttributeViews().contains("unix");
        return hasOwners
                ? new DirectoryOwner(existing, directory, (int) Files.getAttribute(existing, UID), (int)
                        Files.getAttribute(existing, GID))
                : new DirectoryOwner(existing, directory, ROOT, ROOT);
    }

    /** Hands over the directory and its parents, as far as they were created since {@link #of}. */
    public void takeCreatedDirectories() throws IOException {
        for (Path path = directory; path != null && !path.equals(existing); path = path.getParent()) {
            take(path);
        }
    }

    /** Hands over everything in the directory, and the directories that were created for it. Follows no links. */
    public void takeAll() throws IOException {
        if (uid == ROOT) {
            return;
        }
        Path real = directory.toRealPath();
        try (Stream<Path> all = Files.walk(real)) {
            // Children first, so that the owner cannot replace a path that is still to be visited.
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                if (!path.startsWith(real.resolve("lost+found"))) {
                    take(path);
                }
            }
        }
        takeCreatedDirectories();
    }

    /** Hands over one file, if it belongs to root. */
    public void take(Path file) throws IOException {
        if (uid != ROOT && (int) Files.getAttribute(file, UID, LinkOption.NOFOLLOW_LINKS) == ROOT && isRoot()) {
            Files.setAttribute(file, GID, gid, LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(file, UID, uid, LinkOption.NOFOLLOW_LINKS);
        }
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }
}
