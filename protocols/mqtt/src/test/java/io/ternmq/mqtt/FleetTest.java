package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.mqtt.session.SessionLimits;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.limit.MemoryUse;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many connections in a JVM of their own, under its default memory budget. They use in-process Netty channels,
 * because most machines allow too few open files.
 */
@Tag("slow")
class FleetTest {
    /** With this much more, a channel takes as much heap as a socket's. */
    private static final int BALLAST_BYTES = 400;

    private static final int WINDOW = 100;
    private static final int PATIENCE_S = 300;

    @Test
    @Tag("short-form")
    void aSmallHeapHoldsItsShareOfTheConnections(@TempDir Path folder) throws Exception {
        runInOwnJvm(folder, 64, 12_500);
    }

    @Test
    @Tag("soak")
    void fiftyThousandSubscribersFitIn256MiB(@TempDir Path folder) throws Exception {
        runInOwnJvm(folder, 256, 50_000);
    }

    private static void runInOwnJvm(Path folder, int heapMib, int count) throws Exception {
        Path out = folder.resolve("out");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + heapMib + "m",
                        "-XX:+UseSerialGC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Fleet.class.getName(),
                        Files.createDirectory(folder.resolve("data")).toString(),
                        Integer.toString(count))
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        try {
            boolean hasEnded = process.waitFor(PATIENCE_S, TimeUnit.SECONDS);
            System.out.print(Files.readString(out));
            assertThat(hasEnded && process.exitValue() == 0)
                    .as(Files.readString(out))
                    .isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    static final class Fleet {
        private final MqttFixture server;
        private final MemoryBudget budget;
        private final List<Device> devices = new ArrayList<>();
        private final Semaphore responses = new Semaphore(0);
        private final Semaphore messages = new Semaphore(0);
        private final AtomicInteger rejections = new AtomicInteger();

        private Fleet(MqttFixture server) {
            this.server = server;
            this.budget = server.broker().memory().budget();
        }

        public static void main(String[] args) {
            MqttConnectionLimits limits = MqttConnectionLimits.DEFAULT.with(1_000_000, 30_000, 0);
            try {
                new Fleet(new MqttFixture(Path.of(args[0]), limits, SessionLimits.DEFAULT))
                        .run(Integer.parseInt(args[1]));
                System.exit(0);
            } catch (Throwable failure) {
                failure.printStackTrace();
                System.exit(1);
            }
        }

        private void run(int count) throws IOException, InterruptedException {
            try (var publisher = new WireClient(server.port(), 4)) {
                publisher
                        .connect(WireClient.CLEAN, 0, WireClient.NONE, "publisher")
                        .accepted();
                publisher.store(WireClient.QOS_1, "commands", "creates the topic");
                long idleBytes = liveBytes() - chargedBytes();

                connect(count, i -> "commands/all");
                assertThat(rejections).hasValue(0);
                publisher.store(WireClient.QOS_1, "commands/all", "x".repeat(100));
                take(messages, count);
                disconnectAll();

                connect(count, i -> "commands/" + i);
                assertThat(rejections).hasValue(0);
                for (int first = 0; first < count; first += WINDOW) {
                    for (int i = first; i < first + WINDOW; i++) {
                        publisher.publish(WireClient.QOS_1, "commands/" + i, 1 + i % WINDOW, WireClient.NONE, "x");
                    }
                    for (int i = 0; i < WINDOW; i++) {
                        publisher.expectSuccess(WireClient.PUBACK, 1 + i);
                    }
                }
                take(messages, count);
                long usedBytes = liveBytes() - idleBytes;
                System.out.println(
                        "Per connection: " + usedBytes / count + " bytes, charged " + chargedBytes() / count);
                assertThat(usedBytes).isLessThan(chargedBytes() * 11 / 10);

                while (rejections.get() == 0) {
                    connect(WINDOW, i -> "commands/" + i);
                }
                System.out.println("Rejected after about " + devices.size() + " connections");
                publisher.store(WireClient.QOS_1, "commands/0", "still served");
                take(messages, 1);
                disconnectAll();
            }
        }

        private void connect(int count, IntFunction<String> filter) throws InterruptedException {
            for (int done = 0; done < count; done += WINDOW) {
                for (int i = 0; i < WINDOW; i++) {
                    devices.add(new Device("device-" + (10_000_000 + devices.size()), filter.apply(devices.size())));
                }
                take(responses, WINDOW);
            }
        }

        private void disconnectAll() throws InterruptedException {
            Semaphore closed = new Semaphore(0);
            while (!devices.isEmpty()) {
                for (int i = 0; i < WINDOW; i++) {
                    var _ = devices.remove(devices.size() - 1).close().addListener(done -> closed.release());
                }
                take(closed, WINDOW);
            }
            WireScene.until(() -> budget.usedBytes(MemoryUse.BORROWED) + budget.usedBytes(MemoryUse.DELIVERIES) == 0
                    && budget.usedBytes(MemoryUse.CONNECTIONS) + budget.usedBytes(MemoryUse.SUBSCRIPTIONS) < 10_000);
        }

        private static void take(Semaphore events, int count) throws InterruptedException {
            assertThat(events.tryAcquire(count, PATIENCE_S / 2, TimeUnit.SECONDS))
                    .as("%d events", count)
                    .isTrue();
        }

        private long chargedBytes() {
            return Arrays.stream(MemoryUse.values())
                    .mapToLong(budget::usedBytes)
                    .sum();
        }

        private static long liveBytes() {
            ManagementFactory.getMemoryMXBean().gc();
            return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        }

        /** A channel with an MQTT 3.1.1 client at its other end, which subscribes with QoS 1 and gets short packets. */
        private final class Device extends AbstractChannel {
            private static final ChannelMetadata METADATA = new ChannelMetadata(false);
            private static final SocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

            @SuppressWarnings("UnusedVariable")
            private final byte[] ballast = new byte[BALLAST_BYTES];

            private final ChannelConfig config = new DefaultChannelConfig(this);
            private volatile boolean isOpen = true;
            private boolean hasResponse;

            Device(String id, String filter) {
                super(null);
                server.adopt(this);
                send(0x10, "MQTT", 4, WireClient.CLEAN, (short) 0, id);
                send(0x82, (short) 1, filter, 1);
            }

            private void send(int first, Object... fields) {
                byte[] packet = WireClient.encode(4, first, WireClient.withLength(WireClient.encode(4, fields)));
                eventLoop().execute(() -> pipeline().fireChannelRead(Unpooled.copiedBuffer(packet)));
            }

            @Override
            protected void doWrite(ChannelOutboundBuffer outbound) {
                while (outbound.current() instanceof ByteBuf in) {
                    for (int at = in.readerIndex(); at < in.writerIndex(); at += 2 + in.getByte(at + 1)) {
                        int type = in.getUnsignedByte(at) >> 4;
                        if (type == WireClient.SUBACK) {
                            respond(in.getByte(at + 4) == 1);
                        } else if (type == WireClient.PUBLISH) {
                            send(0x40, in.getShort(at + 4 + in.getShort(at + 2)));
                            messages.release();
                        }
                    }
                    outbound.remove();
                }
            }

            private void respond(boolean isAccepted) {
                if (!hasResponse) {
                    hasResponse = true;
                    rejections.addAndGet(isAccepted ? 0 : 1);
                    responses.release();
                }
            }

            @Override
            protected void doClose() {
                isOpen = false;
                respond(false);
            }

            @Override
            protected AbstractUnsafe newUnsafe() {
                return new AbstractUnsafe() {
                    @Override
                    public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                        throw new UnsupportedOperationException();
                    }
                };
            }

            @Override
            protected boolean isCompatible(EventLoop loop) {
                return true;
            }

            @Override
            protected SocketAddress localAddress0() {
                return ADDRESS;
            }

            @Override
            protected SocketAddress remoteAddress0() {
                return ADDRESS;
            }

            @Override
            protected void doBind(SocketAddress local) {}

            @Override
            protected void doDisconnect() {}

            @Override
            protected void doBeginRead() {}

            @Override
            public ChannelConfig config() {
                return config;
            }

            @Override
            public boolean isOpen() {
                return isOpen;
            }

            @Override
            public boolean isActive() {
                return isOpen;
            }

            @Override
            public ChannelMetadata metadata() {
                return METADATA;
            }
        }
    }
}
