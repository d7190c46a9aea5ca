package io.ternmq.bench.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.bench.measure.PacedClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Devices that take turns to publish to a topic of their own, and one subscriber of all of them, with QoS 1. */
public final class PacedDevices implements PacedClient {
    private static final byte[] PAYLOAD = new byte[PAYLOAD_BYTES];
    private static final int CONNECTING_MAX = 50;

    private final LoadConnections all;
    private final List<LoadConnection> devices = new ArrayList<>();
    private int next;

    public PacedDevices(int port, int deviceCount) throws IOException {
        all = new LoadConnections(port);
        all.open().connect("subscriber", true).subscribe("sensors/#", 1).flush();
        for (int i = 0; i < deviceCount; i++) {
            devices.add(all.open().connect("device" + i, true));
            devices.get(i).flush();
            all.await(() -> devices.size() - all.connectedCount < CONNECTING_MAX);
        }
        all.await(() -> all.subscribedCount == 1 && all.connectedCount == deviceCount + 1);
    }

    @Override
    public void send() throws IOException {
        LoadConnection device = devices.get(next);
        device.publish(("sensors/" + next + "/temp").getBytes(UTF_8), 1, false, PAYLOAD);
        device.flush();
        next = (next + 1) % devices.size();
    }

    @Override
    public long completedCount() throws IOException {
        all.pollNow();
        return Math.min(all.acknowledgedCount, all.receivedCount);
    }

    @Override
    public void close() throws IOException {
        all.close();
    }
}
