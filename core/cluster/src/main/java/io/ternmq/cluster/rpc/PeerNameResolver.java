package io.ternmq.cluster.rpc;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.protocol.net.HostResolver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.apache.ratis.thirdparty.io.grpc.SynchronizationContext;

/**
 * Gives a channel to another node the addresses that {@link HostResolver} has, also when they change. gRPC then abandons
 * an attempt to connect to the former address, for which Ratis' channels would wait 30 s. Runs in the channel's
 * synchronization context.
 */
public final class PeerNameResolver extends NameResolver {
    private final HostResolver names;
    private final NodeAddress node;
    private final SynchronizationContext context;
    private Runnable refresher = () -> {};
    private Runnable unwatch = () -> {};
    private boolean isShutDown;

    PeerNameResolver(HostResolver names, NodeAddress node, SynchronizationContext context) {
        this.names = names;
        this.node = node;
        this.context = context;
    }

    /** Replaces the DNS resolver of all channels of Ratis' own copy of gRPC, which finds it as a service. */
    public static final class Provider extends NameResolverProvider {
        private static final int ABOVE_GRPC = 6;

        @Override
        public NameResolver newNameResolver(URI target, Args args) {
            NodeAddress node = NodeAddress.parse(target.getPath().substring(1));
            return new PeerNameResolver(HostResolver.SERVER, node, args.getSynchronizationContext());
        }

        @Override
        public String getDefaultScheme() {
            return "dns";
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return ABOVE_GRPC;
        }
    }

    @Override
    public String getServiceAuthority() {
        return node.toString();
    }

    @Override
    public void start(Listener2 listener) {
        unwatch = names.watch(node.host(), () -> context.execute(() -> report(listener, names.known(node.host()))));
        refresher = () -> resolve(listener);
        refresh();
    }

    @Override
    public void refresh() {
        refresher.run();
    }

    private void resolve(Listener2 listener) {
        var _ = names.resolve(node.host())
                .whenComplete((found, failure) -> context.execute(() -> {
                    // A later lookup may have overtaken this result.
                    List<InetAddress> newest = names.known(node.host());
                    if (failure == null || !newest.isEmpty()) {
                        report(listener, newest.isEmpty() ? found : newest);
                    } else if (!isShutDown) {
                        listener.onError(Status.UNAVAILABLE
                                .withDescription("Unable to resolve host " + node.host())
                                .withCause(failure));
                    }
                }));
    }

    private void report(Listener2 listener, List<InetAddress> addresses) {
        if (!isShutDown) {
            List<EquivalentAddressGroup> groups = addresses.stream()
                    .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, node.port())))
                    .toList();
            var _ = listener.onResult2(ResolutionResult.newBuilder()
                    .setAddressesOrError(StatusOr.fromValue(groups))
                    .build());
        }
    }

    @Override
    public void shutdown() {
        isShutDown = true;
        unwatch.run();
    }
}
