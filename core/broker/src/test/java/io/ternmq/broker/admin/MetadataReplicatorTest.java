package io.ternmq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.broker.core.Broker;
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
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.TopicConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Function;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two real shards, the second of which copies the topics and groups of the first. */
class MetadataReplicatorTest {
    @TempDir
    private Path folder;

    private OpenShard first;
    private OpenShard second;
    private MetadataReplicator copy;

    @BeforeEach
    void open() throws IOException {
        first = new OpenShard(folder.resolve("first"));
        second = new OpenShard(folder.resolve("second"));
        copy = new MetadataReplicator(first);
    }

    @AfterEach
    void close() {
        second.close();
        first.close();
    }

    @Test
    void whatIsMadeOrChangedInTheFirstShardIsInTheOther() {
        first.ask(adminService -> adminService.topics().put(TopicConfig.of("orders", 4)));
        first.ask(adminService -> adminService.groups().put(GroupConfig.of("billing")));
        copy();
        assertThat(second.queues("orders")).isEqualTo(4);
        assertThat(second.shard.catalog().group("billing")).isEqualTo(GroupConfig.of("billing"));

        first.ask(adminService -> adminService.topics().put(TopicConfig.of("orders", 6)));
        copy();
        assertThat(second.queues("orders")).isEqualTo(6);
    }

    @Test
    void whatIsDeletedInTheFirstShardIsDeletedOnce() {
        first.ask(adminService -> adminService.topics().put(TopicConfig.of("orders", 4)));
        copy();
        first.ask(adminService -> adminService.topics().remove("orders"));
        copy();
        assertThat(second.shard.catalog().topic("orders")).isNull();

        second.ask(adminService -> adminService.topics().put(TopicConfig.of("orders", 2)));
        copy = new MetadataReplicator(first); // as after a change of leader
        copy();
        assertThat(second.queues("orders")).as("made in this shard alone").isEqualTo(2);
    }

    @Test
    void aTopicThatWasDeletedAndMadeAgainIsEmptyInTheOtherShardToo() {
        first.ask(adminService -> adminService.topics().put(TopicConfig.of("orders", 1)));
        copy();
        int before =
                Objects.requireNonNull(second.shard.catalog().topic("orders")).queueNo(0);
        first.ask(adminService -> adminService.topics().remove("orders"));
        first.ask(adminService -> adminService.topics().put(TopicConfig.of("orders", 1)));
        copy();
        assertThat(Objects.requireNonNull(second.shard.catalog().topic("orders"))
                        .queueNo(0))
                .as("another queue than the one that was deleted")
                .isNotEqualTo(before);
    }

    @Test
    void aNodeThatHasLessOfTheFirstShardThanWasCopiedChangesNothing() {
        first.ask(adminService -> adminService.topics().put(TopicConfig.of("orders", 4)));
        long early = first.position();
        first.ask(adminService -> adminService.topics().remove("orders"));
        copy();
        first.ask(adminService -> adminService.topics().put(TopicConfig.of("orders", 4)));

        copy = new MetadataReplicator(new MetadataShardView() {
            @Override
            public Catalog catalog() {
                return first.catalog();
            }

            @Override
            public long position() {
                return early;
            }
        });
        copy();
        assertThat(second.shard.catalog().topic("orders")).isNull();
    }

    private void copy() {
        second.ask(adminService -> {
            copy.work(adminService);
            return true;
        });
    }

    private static final class OpenShard implements MetadataShardView {
        private final Shard shard;
        private final Broker broker;
        private final AdminExecutor adminExecutor;

        OpenShard(Path folder) throws IOException {
            CommittedReplies replies = new CommittedReplies();
            shard = Shard.open(
                    ShardSettings.of(LogSettings.defaults(), Flush.ASYNC),
                    DiskDirectory.open(folder),
                    SystemEpochClock.INSTANCE,
                    SystemNanoClock.INSTANCE,
                    new ShardListener() {
                        @Override
                        public void batchCompleted() {
                            replies.flush();
                        }
                    });
            shard.start();
            broker = new Broker(shard, new Membership(SystemNanoClock.INSTANCE), replies, SystemEpochClock.INSTANCE);
            HostAddress host = HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 10_911));
            adminExecutor = new AdminExecutor(broker, new ProduceOptions(host, "cluster", true), "broker");
        }

        <T> void ask(Function<AdminService, T> request) {
            T unused = adminExecutor.callAs(Principal.OWNER, request);
        }

        int queues(String topic) {
            return Objects.requireNonNull(shard.catalog().topic(topic)).config().writeQueues();
        }

        @Override
        public Catalog catalog() {
            return shard.catalog();
        }

        @Override
        public long position() {
            return shard.reader().endPosition();
        }

        void close() {
            adminExecutor.close();
            broker.close();
            shard.close();
        }
    }
}
