package io.ternmq.client.wire;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import io.ternmq.engine.DaemonThreads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves host names off the event loop, because the JDK's resolver blocks, for many seconds if DNS does not respond.
 * Thread-safe.
 */
final class BackgroundResolver extends AddressResolverGroup<InetSocketAddress> {

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundResolver.class);
    private static final int THREADS = 2;
    /** Each connection has at most one pending lookup. */
    private static final int WAITING_MAX = 10_000;

    private static final long IDLE_SECONDS = 10;

    private final Lookup lookup;
    private final ThreadPoolExecutor threads;

    @FunctionalInterface
    interface Lookup {

        /** Returns at least one address. May block. */
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    BackgroundResolver(Lookup lookup) {
        this.lookup = lookup;
        this.threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(WAITING_MAX),
                DaemonThreads.named("tern-dns"));
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new Names(executor).asAddressResolver();
    }

    @Override
    public void close() {
        super.close();
        threads.shutdownNow();
    }

    private final class Names extends InetNameResolver {

        Names(EventExecutor executor) {
            super(executor);
        }

        @Override
        protected void doResolve(String host, Promise<InetAddress> promise) {
            resolveAsync(host, promise, addresses -> addresses[0]);
        }

        @Override
        protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
            resolveAsync(host, promise, List::of);
        }

        private <T> void resolveAsync(String host, Promise<T> promise, Function<InetAddress[], T> result) {
            try {
                threads.execute(() -> runOnEventLoop(lookUp(host, promise, result)));
            } catch (RejectedExecutionException tooManyOrClosed) {
                promise.tryFailure(tooManyOrClosed);
            }
        }

        /** Resolves the host and returns the action that completes the promise. */
        private <T> Runnable lookUp(String host, Promise<T> promise, Function<InetAddress[], T> result) {
            try {
                T addresses = result.apply(lookup.addresses(host));
                return () -> promise.trySuccess(addresses);
            } catch (UnknownHostException unknown) {
                return () -> promise.tryFailure(unknown);
            }
        }

        private void runOnEventLoop(Runnable what) {
            try {
                executor().execute(what);
            } catch (RejectedExecutionException closed) {
                LOG.debug("Discarded a DNS result because the event loop has shut down", closed);
            }
        }
    }
}
