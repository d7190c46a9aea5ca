package io.ternmq.broker.admin;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.catalog.Catalog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** A real shard with its admin service, which can be restarted. */
final class OpenShard implements MetadataShardView, AutoCloseable {
    private final Path folder;
    private final int number;
    private final EpochClock clock;
    private List<OpenShard> peers = List.of();
    private Shard shard;
    private Broker broker;
    private AdminExecutor adminExecutor;

    OpenShard(Path folder, int number) {
        this(folder, number, SystemEpochClock.INSTANCE);
    }

    OpenShard(Path folder, int number, EpochClock clock) {
        this.clock = clock;
        this.folder = folder;
        this.number = number;
        open();
    }

    void join(OpenShard peer) {
        peers = List.of(peer);
        peer.peers = List.of(this);
    }

    void restart() {
        close();
        open();
    }

    private void open() {
        CommittedReplies replies = new CommittedReplies();
        try {
            shard = Shard.open(
                    ShardSettings.of(LogSettings.defaults().withSizes(1 << 20, 16_384, 4_096), Flush.ASYNC),
                    DiskDirectory.open(folder),
                    clock,
                    SystemNanoClock.INSTANCE,
                    new ShardListener() {
                        @Override
                        public void batchCompleted() {
                            replies.flush();
                        }
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        shard.start();
        broker = new Broker(shard, new Membership(SystemNanoClock.INSTANCE), replies, clock);
        broker.setPeerShards(() -> peers.stream()
                .map(peer -> new PeerShard(peer.number, "peer", "", "", 0, peer.catalog()))
                .toList());
        HostAddress host = HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 10_911));
        adminExecutor = new AdminExecutor(broker, new ProduceOptions(host, "cluster", true), "broker");
    }

    Broker broker() {
        return broker;
    }

    <T> T ask(Function<AdminService, T> request) {
        return adminExecutor.callAs(Principal.OWNER, request);
    }

    void run(Consumer<AdminService> request) {
        boolean _ = ask(admin -> {
            request.accept(admin);
            return true;
        });
    }

    @Override
    public Catalog catalog() {
        return shard.catalog();
    }

    @Override
    public void close() {
        adminExecutor.close();
        broker.close();
        shard.close();
    }
}
