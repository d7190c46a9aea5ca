package io.ternmq.protocol.net;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves the hosts of Netty's connections with {@link HostResolver}, and so off the event loop. Thread-safe. */
public final class BackgroundResolver extends AddressResolverGroup<InetSocketAddress> {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundResolver.class);

    private final HostResolver names;

    public BackgroundResolver(HostResolver names) {
        this.names = names;
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new LoopResolver(executor).asAddressResolver();
    }

    private final class LoopResolver extends InetNameResolver {
        LoopResolver(EventExecutor executor) {
            super(executor);
        }

        @Override
        protected void doResolve(String host, Promise<InetAddress> promise) {
            complete(host, promise, addresses -> addresses.get(0));
        }

        @Override
        protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
            complete(host, promise, addresses -> addresses);
        }

        private <T> void complete(String host, Promise<T> promise, Function<List<InetAddress>, T> result) {
            var _ = names.resolve(host)
                    .whenComplete((addresses, failure) -> runOnEventLoop(() -> {
                        if (failure == null) {
                            promise.trySuccess(result.apply(addresses));
                        } else {
                            promise.tryFailure(failure);
                        }
                    }));
        }

        private void runOnEventLoop(Runnable task) {
            try {
                executor().execute(task);
            } catch (RejectedExecutionException closed) {
                LOG.debug("Discarded a DNS result because the event loop has shut down", closed);
            }
        }
    }
}
