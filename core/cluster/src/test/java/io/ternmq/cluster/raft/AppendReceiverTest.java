package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.buffer.UnpooledByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AppendReceiverTest {
    private static final int SEEDS = 200;

    private final List<AppendEntriesRequestProto> received = new ArrayList<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    @Test
    void requestsArriveUnchangedHoweverTheBytesAreSplit() {
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed);
            List<AppendEntriesRequestProto> requests = requests(random);

            EmbeddedChannel channel = feed(encode(requests), random);

            assertThat(received).as("seed %d", seed).isEqualTo(requests);
            assertThat(channel.outboundMessages()).as("greeting and responses").hasSize(1 + requests.size());
            channel.finishAndReleaseAll();
        }
    }

    @Test
    void corruptBytesCloseTheConnectionAtWorst() {
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed);
            ByteBuf bytes = encode(requests(random));
            bytes.setByte(random.nextInt(Math.min(bytes.readableBytes(), 1 << random.nextInt(12))), random.nextInt());

            EmbeddedChannel channel = feed(bytes, random);

            channel.checkException();
            channel.finishAndReleaseAll();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, ProtoFrames.FRAME_BYTES_MAX + 1})
    void anInvalidLengthClosesTheConnection(int length) {
        assertThat(feed(Unpooled.copyInt(length, 0), new Random(1)).isOpen()).isFalse();
        assertThat(received).isEmpty();
    }

    @Test
    void readingPausesWhileRatisIsBehind() {
        EmbeddedChannel channel = open();
        for (int i = 0; i <= AppendReceiver.QUEUED_COUNT_MAX; i++) {
            channel.writeInbound(encode(List.of(AppendCallTest.request(i))));
        }
        tasks.remove().run();
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isFalse();

        tasks.remove().run();
        channel.runPendingTasks();

        assertThat(channel.config().isAutoRead()).isTrue();
        channel.finishAndReleaseAll();
    }

    private EmbeddedChannel open() {
        received.clear();
        return new EmbeddedChannel(new AppendReceiver(
                request -> {
                    received.add(request);
                    return CompletableFuture.completedFuture(AppendCallTest.response(received.size()));
                },
                tasks::add));
    }

    private EmbeddedChannel feed(ByteBuf bytes, Random random) {
        EmbeddedChannel channel = open();
        while (bytes.isReadable() && channel.isOpen()) {
            int count = 1 + random.nextInt(1 << random.nextInt(10));
            channel.writeInbound(bytes.readRetainedSlice(Math.min(count, bytes.readableBytes())));
        }
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return channel;
    }

    private static List<AppendEntriesRequestProto> requests(Random random) {
        List<AppendEntriesRequestProto> requests = new ArrayList<>();
        for (int i = random.nextInt(5); i >= 0; i--) {
            var data = new byte[random.nextInt(1_000)];
            random.nextBytes(data);
            requests.add(AppendCallTest.request(i).toBuilder()
                    .addEntries(LogEntryProto.newBuilder()
                            .setStateMachineLogEntry(
                                    StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data))))
                    .build());
        }
        return requests;
    }

    private static ByteBuf encode(List<AppendEntriesRequestProto> requests) {
        ByteBuf all = Unpooled.buffer();
        for (AppendEntriesRequestProto request : requests) {
            ByteBuf frame = ProtoFrames.encode(UnpooledByteBufAllocator.DEFAULT, request);
            all.writeBytes(frame);
            frame.release();
        }
        return all;
    }
}
