package io.ternmq.node.discovery;

import io.ternmq.broker.request.Client;
import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Measures this node's disk and the shards' queues. Thread-safe. Results arrive on the caller's event loop. */
public final class NodeStorage {
    private static final long UNKNOWN_BYTES = -1;

    private final Node node;
    private final Path directory;

    /** The data directory, and the size of its file system; -1 if too many reads wait for the disk. */
    public record Volume(String path, long totalBytes, long usableBytes) {}

    /** @param topics null for all */
    record MeasureQueues(@Nullable Set<String> topics) implements ShardRequest<Map<String, List<Long>>> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Map<String, List<Long>>> callback) {
            client.principal().requireMonitor();
            shard.adminExecutor()
                    .submit(
                            client,
                            admin -> admin.forMonitoring()
                                    .topics()
                                    .queueBytes(name -> topics == null || topics.contains(name)),
                            callback);
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }

    public NodeStorage(Node node, Path directory) {
        this.node = node;
        this.directory = directory.toAbsolutePath().normalize();
    }

    /** Call on every node, because any node may lead a shard. */
    public static void register(Node node) {
        node.register(MeasureQueues.class);
    }

    public void volume(Caller caller, Consumer<Volume> result) {
        boolean isAccepted = node.readers().submit(scratch -> {
            var volume = new Volume(
                    directory.toString(),
                    directory.toFile().getTotalSpace(),
                    directory.toFile().getUsableSpace());
            caller.callerLoop().execute(() -> result.accept(volume));
        });
        if (!isAccepted) {
            result.accept(new Volume(directory.toString(), UNKNOWN_BYTES, UNKNOWN_BYTES));
        }
    }

    /**
     * Asks the shard's leader for the estimated bytes of each queue, by topic.
     *
     * @param topics null for all
     */
    public void queueBytes(
            Caller caller, int shard, @Nullable Set<String> topics, Callback<Map<String, List<Long>>> callback) {
        var _ = node.router().shard(shard).call(caller, new MeasureQueues(topics), callback);
    }
}
