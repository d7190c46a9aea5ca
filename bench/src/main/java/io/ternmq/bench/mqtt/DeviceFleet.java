package io.ternmq.bench.mqtt;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.CookieManager;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * MQTT devices that each log in with a password of their own, all at once. A device waits 30 s for its CONNACK, and
 * tries again a second after an attempt has failed.
 */
public final class DeviceFleet implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;
    private static final int ATTEMPTS_MAX = 300;
    private static final int REGISTERING_THREADS = Runtime.getRuntime().availableProcessors();

    private static final int CONNACK_ACCEPTED = 0x2002_0000;
    private static final int CONNACK_UNAVAILABLE = 0x2002_0003;

    private final int count;
    private final Queue<Socket> connected = new ConcurrentLinkedQueue<>();
    private final LongAdder timedOut = new LongAdder();
    private final LongAdder dropped = new LongAdder();

    private interface DeviceTask {
        void run(int device) throws IOException, InterruptedException;
    }

    public DeviceFleet(int count) {
        this.count = count;
    }

    /** Creates the devices' users on a server that has no users yet. */
    public void register(int httpPort) throws IOException, InterruptedException {
        HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .cookieHandler(new CookieManager())
                .build();
        String api = "http://127.0.0.1:" + httpPort + "/api/v1/";
        call(
                http,
                "PUT",
                api + "users/admin",
                new JsonLine().put("role", "admin").put("password", password(-1)));
        call(http, "POST", api + "login", new JsonLine().put("user", "admin").put("password", password(-1)));
        forEachDevice(
                REGISTERING_THREADS,
                device -> call(
                        http, "PUT", api + "users/" + name(device), new JsonLine().put("password", password(device))));
    }

    private static void call(HttpClient http, String method, String url, JsonLine body)
            throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(url))
                        .method(method, HttpRequest.BodyPublishers.ofString(body.toString()))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(method + " " + url + ": " + response.statusCode() + " " + response.body());
        }
    }

    /**
     * Measures the time until all devices are connected, each to the first of the ports that is open. They stay
     * connected until the next call, or until the fleet is closed.
     */
    public JsonLine connect(List<Integer> ports, ProcessGroup server) throws IOException, InterruptedException {
        close();
        timedOut.reset();
        dropped.reset();
        double[] seconds = new double[count];
        double cpuSeconds = server.cpuSeconds();
        long startNs = System.nanoTime();
        forEachDevice(count, device -> {
            for (int attempt = 1; !tryConnect(ports, device); attempt++) {
                if (attempt == ATTEMPTS_MAX) {
                    throw new IOException(name(device) + " is not connected after " + attempt + " attempts");
                }
                TimeUnit.SECONDS.sleep(1);
            }
            seconds[device] = (System.nanoTime() - startNs) / 1e9;
        });
        return new JsonLine()
                .put("devices", count)
                .put("all_connected_s", Arrays.stream(seconds).max().orElseThrow())
                .put("median_s", Median.of(seconds))
                .put("timed_out_attempts", timedOut.sum())
                .put("dropped_attempts", dropped.sum())
                .put("server_cpu_ms_each", (server.cpuSeconds() - cpuSeconds) * 1e3 / count);
    }

    private boolean tryConnect(List<Integer> ports, int device) throws IOException {
        for (int port : ports) {
            if (tryConnect(port, device)) {
                return true;
            }
        }
        return false;
    }

    private boolean tryConnect(int port, int device) throws IOException {
        var socket = new Socket();
        int connack;
        try {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write(connectPacket(device));
            connack = new DataInputStream(socket.getInputStream()).readInt();
        } catch (ConnectException notListening) {
            socket.close();
            return false;
        } catch (IOException e) {
            socket.close();
            (e instanceof SocketTimeoutException ? timedOut : dropped).increment();
            return false;
        }
        if (connack == CONNACK_ACCEPTED) {
            connected.add(socket);
            return true;
        }
        socket.close();
        if (connack != CONNACK_UNAVAILABLE) {
            throw new IOException(name(device) + " was rejected with 0x" + Integer.toHexString(connack));
        }
        dropped.increment();
        return false;
    }

    private static byte[] connectPacket(int device) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var fields = new DataOutputStream(bytes);
        fields.writeShort(0x1000);
        fields.writeUTF("MQTT");
        fields.writeInt(0x04C2_0000); // version 3.1.1; user, password and clean session; no keep-alive
        fields.writeUTF(name(device));
        fields.writeUTF(name(device));
        fields.writeUTF(password(device));
        byte[] packet = bytes.toByteArray();
        packet[1] = (byte) (packet.length - 2);
        return packet;
    }

    private void forEachDevice(int threadCount, DeviceTask task) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(threadCount);
        try {
            List<Future<Integer>> results = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                int device = i;
                results.add(threads.submit(() -> {
                    task.run(device);
                    return device;
                }));
            }
            for (Future<Integer> result : results) {
                result.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(e);
        } finally {
            threads.shutdownNow();
        }
    }

    private static String name(int device) {
        return "device" + device;
    }

    private static String password(int device) {
        return "benchmark-password-" + device;
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : connected) {
            socket.close();
        }
        connected.clear();
    }
}
