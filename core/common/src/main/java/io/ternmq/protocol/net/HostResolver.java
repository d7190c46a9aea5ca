package io.ternmq.protocol.net;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves host names for connections. A name is looked up again for each new connection, because a restarted container
 * has a new address. Its last addresses are used while DNS fails or is slow.
 *
 * <p>Lookups run on threads of their own, one for each name, because the JDK's resolver blocks for many seconds if DNS
 * does not respond. Thread-safe.
 */
public final class HostResolver implements AutoCloseable {
    /** How long a connection waits for DNS if the name has resolved before. */
    private static final long PATIENCE_MS = 200;

    /** Beyond it, the least recently used name that nobody watches is forgotten. */
    static final int NAMES_MAX = 1_024;

    private static final long IDLE_SECONDS = 10;
    private static final Logger LOG = LoggerFactory.getLogger(HostResolver.class);

    /** A server's names. They are global, because Ratis creates its channels without any parameter of ours. */
    public static final HostResolver SERVER = new HostResolver();

    @FunctionalInterface
    public interface Lookup {
        /** Returns at least one address. May block. */
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private static final class Name {
        final Set<Runnable> watchers = new HashSet<>();
        List<InetAddress> addresses = List.of();

        @Nullable
        CompletableFuture<List<InetAddress>> pending;

        boolean isPinned;
        boolean isFailing;
    }

    private final Lookup lookup;
    private final long patienceMs;
    private final Map<String, Name> names = new LinkedHashMap<>(16, 0.75f, true);
    private final ExecutorService threads = new ThreadPoolExecutor(
            0, NAMES_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), HostResolver::newThread);

    public HostResolver() {
        this(InetAddress::getAllByName, PATIENCE_MS);
    }

    public HostResolver(Lookup lookup, long patienceMs) {
        this.lookup = lookup;
        this.patienceMs = patienceMs;
    }

    private static Thread newThread(Runnable work) {
        var thread = new Thread(work, "tern-dns");
        thread.setDaemon(true);
        return thread;
    }

    /** Returns whether the host is a name, and not an IP address. */
    public static boolean isName(String host) {
        return !NetUtil.isValidIpV4Address(host) && !NetUtil.isValidIpV6Address(host);
    }

    /** Returns the addresses for a new connection. Fails only if the name has never resolved. Does not block. */
    public CompletableFuture<List<InetAddress>> resolve(String host) {
        try {
            return isName(host)
                    ? resolveName(host)
                    : CompletableFuture.completedFuture(List.of(InetAddress.getByName(host)));
        } catch (UnknownHostException | RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized CompletableFuture<List<InetAddress>> resolveName(String host) {
        Name name = name(host);
        if (name.isPinned) {
            return CompletableFuture.completedFuture(name.addresses);
        }
        if (name.pending != null) {
            return name.pending;
        }
        var result = new CompletableFuture<List<InetAddress>>();
        threads.execute(() -> lookUp(host, name, result));
        name.pending = result;
        return name.addresses.isEmpty()
                ? result
                : result.completeOnTimeout(name.addresses, patienceMs, TimeUnit.MILLISECONDS);
    }

    /** Like {@link #resolve}, but waits for the result and returns its first address. */
    public InetAddress address(String host) throws UnknownHostException {
        try {
            return resolve(host).join().get(0);
        } catch (CompletionException e) {
            throw (UnknownHostException) new UnknownHostException(host).initCause(e.getCause());
        }
    }

    /** Looks the name up in the background. */
    public void refresh(String host) {
        var _ = resolve(host);
    }

    /** Returns the name's last addresses without a lookup; empty if it has never resolved. */
    public synchronized List<InetAddress> known(String host) {
        Name name = names.get(host);
        return name == null ? List.of() : name.addresses;
    }

    /** Fixes the address of this process' own name, which DNS can then neither change nor take away. */
    public void pin(String host, InetAddress address) {
        List<Runnable> watchers;
        synchronized (this) {
            Name name = name(host);
            name.addresses = List.of(address);
            name.isPinned = true;
            watchers = List.copyOf(name.watchers);
        }
        watchers.forEach(Runnable::run);
    }

    /**
     * Calls the watcher, on any thread, whenever the name gets other addresses.
     *
     * @return ends the watch
     */
    public synchronized Runnable watch(String host, Runnable watcher) {
        Name name = name(host);
        name.watchers.add(watcher);
        return () -> unwatch(name, watcher);
    }

    private synchronized void unwatch(Name name, Runnable watcher) {
        name.watchers.remove(watcher);
    }

    private Name name(String host) {
        if (names.size() >= NAMES_MAX && !names.containsKey(host)) {
            names.values().stream()
                    .filter(name -> name.watchers.isEmpty() && !name.isPinned)
                    .findFirst()
                    .ifPresent(names.values()::remove);
        }
        return names.computeIfAbsent(host, unknown -> new Name());
    }

    private void lookUp(String host, Name name, CompletableFuture<List<InetAddress>> result) {
        try {
            List<InetAddress> found = List.of(lookup.addresses(host));
            List<Runnable> watchers = onFound(host, name, found);
            result.complete(found);
            watchers.forEach(Runnable::run);
        } catch (UnknownHostException | RuntimeException e) {
            List<InetAddress> last = onFailed(host, name);
            var _ = last.isEmpty() ? result.completeExceptionally(e) : result.complete(last);
        }
    }

    /** Returns the watchers to call. */
    private synchronized List<Runnable> onFound(String host, Name name, List<InetAddress> found) {
        name.pending = null;
        name.isFailing = false;
        if (name.isPinned || Set.copyOf(found).equals(Set.copyOf(name.addresses))) {
            return List.of();
        }
        if (!name.addresses.isEmpty()) {
            LOG.info("{} has moved from {} to {}", host, text(name.addresses), text(found));
        }
        name.addresses = found;
        return List.copyOf(name.watchers);
    }

    private synchronized List<InetAddress> onFailed(String host, Name name) {
        name.pending = null;
        if (!name.isFailing && !name.addresses.isEmpty()) {
            LOG.warn("{} does not resolve; using its last address, {}", host, text(name.addresses));
        }
        name.isFailing = true;
        return name.addresses;
    }

    private static String text(List<InetAddress> addresses) {
        return String.join(
                ", ", addresses.stream().map(InetAddress::getHostAddress).toList());
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
