package io.ternmq.protocol.file;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardOpenOption;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A file system that works on a real directory, and knows what a power cut could leave of it. A file may lose any
 * bytes since its last fsync, and a directory any changes of names since its own. Not thread-safe.
 */
final class PowerCutDisk extends FileSystemProvider {
    static final String ABSENT = "(absent)";

    private final FileSystem fileSystem = new View();
    private final Path root;
    private final boolean hasLinks;

    /** For each name, what it had at its directory's last fsync, and everything that it has had since. */
    private final Map<Path, List<Inode>> histories = new HashMap<>();

    private Runnable afterEachStep = () -> {};

    private static final class Inode {
        static final Inode NONE = new Inode();

        final StringBuilder content = new StringBuilder();
        int durableLength;
    }

    /** @param root an empty directory */
    PowerCutDisk(Path root, boolean hasLinks) {
        this.root = root;
        this.hasLinks = hasLinks;
    }

    Path path(String name) {
        return wrap(root.resolve(name));
    }

    void afterEachStep(Runnable observer) {
        afterEachStep = observer;
    }

    /** Returns every content that the file could have after a power cut now. */
    Set<String> afterPowerCut(Path file) {
        Set<String> contents = new HashSet<>();
        for (Inode inode : history(unwrap(file))) {
            for (int length = inode.durableLength; length <= inode.content.length(); length++) {
                contents.add(inode == Inode.NONE ? ABSENT : inode.content.substring(0, length));
            }
        }
        for (Path name = unwrap(file); !name.equals(root); name = Objects.requireNonNull(name.getParent())) {
            if (history(name).contains(Inode.NONE)) {
                contents.add(ABSENT);
            }
        }
        return contents;
    }

    private List<Inode> history(Path name) {
        return histories.computeIfAbsent(name, any -> new ArrayList<>(List.of(Inode.NONE)));
    }

    private Inode inode(Path path) {
        List<Inode> history = history(unwrap(path));
        return history.get(history.size() - 1);
    }

    private void name(Path path, Inode inode) {
        history(unwrap(path)).add(inode);
        afterEachStep.run();
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        if (options.contains(StandardOpenOption.CREATE_NEW)) {
            Files.createFile(unwrap(path));
            name(path, new Inode());
        } else if (!options.equals(Set.of(StandardOpenOption.READ))) {
            throw new UnsupportedOperationException(options.toString());
        }
        return new Channel(unwrap(path), inode(path));
    }

    @Override
    public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
        Files.createDirectory(unwrap(directory));
        name(directory, new Inode());
    }

    @Override
    public void createLink(Path link, Path existing) throws IOException {
        if (!hasLinks) {
            throw new UnsupportedOperationException();
        }
        Files.createLink(unwrap(link), unwrap(existing));
        name(link, inode(existing));
    }

    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        Files.move(unwrap(source), unwrap(target), options);
        name(target, inode(source));
        name(source, Inode.NONE);
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.delete(unwrap(path));
        name(path, Inode.NONE);
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        root.getFileSystem().provider().checkAccess(unwrap(path), modes);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        return Files.readAttributes(unwrap(path), type, options);
    }

    private Path wrap(Path real) {
        return (Path)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Path.class}, new Name(this, real));
    }

    private static Path unwrap(Path path) {
        return Proxy.isProxyClass(path.getClass()) ? ((Name) Proxy.getInvocationHandler(path)).real : path;
    }

    private record Name(PowerCutDisk disk, Path real) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Exception {
            if (method.getName().equals("getFileSystem")) {
                return disk.fileSystem;
            }
            Object[] unwrapped = Arrays.stream(Objects.requireNonNullElse(arguments, new Object[0]))
                    .map(argument -> argument instanceof Path path ? unwrap(path) : argument)
                    .toArray();
            Object result = method.invoke(real, unwrapped);
            return result instanceof Path path ? disk.wrap(path) : result;
        }
    }

    @Override
    public String getScheme() {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) {
        throw new UnsupportedOperationException();
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path directory, DirectoryStream.Filter<? super Path> filter) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void copy(Path source, Path target, CopyOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isSameFile(Path one, Path other) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isHidden(Path path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileStore getFileStore(Path path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setAttribute(Path path, String name, Object value, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    private final class Channel extends FileChannel {
        private final Path real;
        private final Inode inode;

        Channel(Path real, Inode inode) {
            this.real = real;
            this.inode = inode;
        }

        /** Writes one byte, because a write may be short. */
        @Override
        public int write(ByteBuffer source) throws IOException {
            Files.writeString(real, inode.content.append((char) source.get()));
            afterEachStep.run();
            return 1;
        }

        @Override
        public void force(boolean withMetadata) {
            if (Files.isDirectory(real)) {
                histories.forEach((name, history) -> {
                    if (real.equals(name.getParent())) {
                        history.subList(0, history.size() - 1).clear();
                    }
                });
            } else {
                inode.durableLength = inode.content.length();
            }
            afterEachStep.run();
        }

        @Override
        protected void implCloseChannel() {}

        @Override
        public int read(ByteBuffer target) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int read(ByteBuffer target, long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long read(ByteBuffer[] targets, int offset, int length) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int write(ByteBuffer source, long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long write(ByteBuffer[] sources, int offset, int length) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long position() {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileChannel position(long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long size() {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileChannel truncate(long size) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long transferTo(long position, long count, WritableByteChannel target) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long transferFrom(ReadableByteChannel source, long position, long count) {
            throw new UnsupportedOperationException();
        }

        @Override
        public MappedByteBuffer map(MapMode mode, long position, long size) {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileLock lock(long position, long size, boolean isShared) {
            throw new UnsupportedOperationException();
        }

        @Override
        public FileLock tryLock(long position, long size, boolean isShared) {
            throw new UnsupportedOperationException();
        }
    }

    private final class View extends FileSystem {
        @Override
        public FileSystemProvider provider() {
            return PowerCutDisk.this;
        }

        @Override
        public Set<String> supportedFileAttributeViews() {
            return Set.of("basic");
        }

        @Override
        public void close() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isOpen() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isReadOnly() {
            throw new UnsupportedOperationException();
        }

        @Override
        public String getSeparator() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Iterable<Path> getRootDirectories() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Iterable<FileStore> getFileStores() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Path getPath(String first, String... more) {
            throw new UnsupportedOperationException();
        }

        @Override
        public PathMatcher getPathMatcher(String pattern) {
            throw new UnsupportedOperationException();
        }

        @Override
        public UserPrincipalLookupService getUserPrincipalLookupService() {
            throw new UnsupportedOperationException();
        }

        @Override
        public WatchService newWatchService() {
            throw new UnsupportedOperationException();
        }
    }
}
