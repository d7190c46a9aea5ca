package io.ternmq.bench.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Any number of idempotent producers on one connection, in Kafka's protocol. Kafka's own producer scans all its
 * partitions for each new batch, and would take most of the benchmark's time. Not thread-safe.
 */
final class RawProducers implements AutoCloseable {
    private static final int PRODUCE = 0;
    private static final int PRODUCE_VERSION = 3;
    private static final int INIT_PRODUCER_ID = 22;
    private static final int PARTITION_BYTES_MAX = 100;

    /** A record without key and headers, whose value is one byte. */
    private static final byte[] RECORD = {14, 0, 0, 0, 1, 2, 'x', 0};

    private final Socket socket;
    private final byte[] topic;
    private final int partitionCount;
    private final int timeoutMs;

    RawProducers(int port, String topic, int partitionCount, int timeoutMs) throws IOException {
        this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
        this.topic = topic.getBytes(UTF_8);
        this.partitionCount = partitionCount;
        this.timeoutMs = timeoutMs;
        socket.setTcpNoDelay(true);
    }

    /** Sets how long the following requests wait for their responses. */
    void setWaitMs(int waitMs) throws IOException {
        socket.setSoTimeout(waitMs);
    }

    /** Returns a new producer id with the epoch 0, or -1 if the server has none ready. */
    long newProducerId() throws IOException {
        ByteBuffer response =
                call(request(INIT_PRODUCER_ID, 0).putShort((short) -1).putInt(timeoutMs));
        response.getInt(); // throttle time
        return response.getShort() == 0 ? response.getLong() : -1;
    }

    /** Sends a batch with one record to each partition, with {@code acks=all}. */
    void produce(long producerId, int sequence) throws IOException {
        byte[] batch = batch(producerId, sequence);
        ByteBuffer request = request(PRODUCE, PRODUCE_VERSION)
                .putShort((short) -1) // no transactional id
                .putShort((short) -1)
                .putInt(timeoutMs)
                .putInt(1)
                .putShort((short) topic.length)
                .put(topic)
                .putInt(partitionCount);
        for (int partition = 0; partition < partitionCount; partition++) {
            request.putInt(partition).putInt(batch.length).put(batch);
        }
        ByteBuffer response = call(request);
        response.position(response.position() + Integer.BYTES + Short.BYTES + topic.length + Integer.BYTES);
        for (int i = 0; i < partitionCount; i++) {
            int partition = response.getInt();
            short error = response.getShort();
            if (error != 0) {
                throw new IOException("partition " + partition + " rejected a batch with the error code " + error);
            }
            response.position(response.position() + 2 * Long.BYTES); // the offset and the append time
        }
    }

    private static byte[] batch(long producerId, int sequence) {
        long nowMs = System.currentTimeMillis();
        ByteBuffer content = ByteBuffer.allocate(40 + RECORD.length)
                .putShort((short) 0) // attributes
                .putInt(0) // last offset delta
                .putLong(nowMs)
                .putLong(nowMs)
                .putLong(producerId)
                .putShort((short) 0) // epoch
                .putInt(sequence)
                .putInt(1)
                .put(RECORD);
        var crc = new CRC32C();
        crc.update(content.array());
        return ByteBuffer.allocate(21 + content.capacity())
                .putLong(0) // base offset
                .putInt(9 + content.capacity())
                .putInt(-1) // leader epoch
                .put((byte) 2) // format
                .putInt((int) crc.getValue())
                .put(content.array())
                .array();
    }

    private ByteBuffer request(int apiKey, int version) {
        return ByteBuffer.allocate((partitionCount + 1) * PARTITION_BYTES_MAX + topic.length)
                .putInt(0) // the length, which call fills in
                .putShort((short) apiKey)
                .putShort((short) version)
                .putInt(0) // correlation id
                .putShort((short) 0); // an empty client id
    }

    /** Returns the response after its header. */
    private ByteBuffer call(ByteBuffer request) throws IOException {
        request.putInt(0, request.position() - Integer.BYTES);
        socket.getOutputStream().write(request.array(), request.arrayOffset(), request.position());
        var in = new DataInputStream(socket.getInputStream());
        byte[] response = new byte[in.readInt()];
        in.readFully(response);
        return ByteBuffer.wrap(response).position(Integer.BYTES);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
