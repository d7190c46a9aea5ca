package io.ternmq.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;

/** Sends requests with Kafka's own codec, and returns each response as a map of its fields. */
final class WireSession implements AutoCloseable {
    private final Socket socket;

    WireSession(String address) throws IOException {
        URI uri = URI.create("kafka://" + address);
        this.socket = new Socket(uri.getHost(), uri.getPort());
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
    }

    /** Returns the values by paths such as {@code topics[0].errorCode}; none if the request has no response. */
    Map<String, String> call(ApiMessage request, int version) throws IOException, ReflectiveOperationException {
        var header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "script", 0);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(bytes.remaining())
                        .put(bytes)
                        .array());
        if (request instanceof ProduceRequestData produce && produce.acks() == 0) {
            return new TreeMap<>();
        }
        var in = new DataInputStream(socket.getInputStream());
        ByteBuffer input = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        ApiMessageType type = ApiMessageType.fromApiKey(request.apiKey());
        ResponseHeader.parse(input, type.responseHeaderVersion((short) version));
        ApiMessage response = type.newResponse();
        response.read(new ByteBufferAccessor(input), (short) version);
        Map<String, String> fields = new TreeMap<>();
        if (response instanceof FetchResponseData fetched) {
            fetched.responses()
                    .forEach(topic -> topic.partitions().forEach(partition -> decodeRecords(partition, fields)));
        }
        Object json = Class.forName(response.getClass().getName() + "JsonConverter")
                .getMethod("write", response.getClass(), short.class)
                .invoke(null, response, (short) version);
        flatten("", (JsonNode) json, fields);
        return fields;
    }

    static boolean isErrorCode(String path) {
        return path.endsWith("errorCode") || path.endsWith("ErrorCode");
    }

    /** Servers may cut and filter batches differently, so only the records that a consumer would deliver are kept. */
    private static void decodeRecords(FetchResponseData.PartitionData partition, Map<String, String> fields) {
        List<AbortedTransaction> aborted =
                new ArrayList<>(Objects.requireNonNullElse(partition.abortedTransactions(), List.of()));
        for (RecordBatch batch : FetchResponse.recordsOrFail(partition).batches()) {
            List<AbortedTransaction> own = aborted.stream()
                    .filter(transaction -> transaction.producerId() == batch.producerId()
                            && transaction.firstOffset() <= batch.lastOffset())
                    .toList();
            if (batch.isControlBatch()) {
                aborted.removeAll(own);
            } else if (own.isEmpty()) {
                decodeRecords(batch, fields);
            }
        }
        partition.setRecords(MemoryRecords.EMPTY).setAbortedTransactions(null);
    }

    private static void decodeRecords(RecordBatch batch, Map<String, String> fields) {
        for (var record : batch) {
            fields.put(
                    "record[" + record.offset() + "]",
                    record.timestamp() + " " + hex(record.key()) + " " + hex(record.value()) + " "
                            + Arrays.toString(record.headers()));
        }
    }

    private static String hex(ByteBuffer bytes) {
        return bytes == null ? "null" : "'" + HexFormat.of().formatHex(Utils.toArray(bytes)) + "'";
    }

    /** The order of topics, settings and partitions in a response has no meaning. */
    private static String key(JsonNode element, int index) {
        return Stream.of("name", "partitionIndex", "index")
                .filter(element::has)
                .map(field -> element.get(field).asText())
                .findFirst()
                .orElse(Integer.toString(index));
    }

    private static void flatten(String path, JsonNode node, Map<String, String> fields) {
        if (node.isObject()) {
            node.properties()
                    .forEach(field ->
                            flatten((path.isEmpty() ? "" : path + ".") + field.getKey(), field.getValue(), fields));
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                flatten(path + "[" + key(node.get(i), i) + "]", node.get(i), fields);
            }
        } else if (!node.isNull()) {
            fields.put(path, node.asText());
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
