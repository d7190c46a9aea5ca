package io.ternmq.http.messaging;

import io.ternmq.protocol.message.HostAddress;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The format in which one shard forwards send requests to another. Big-endian, sizes in bytes; strings and byte arrays
 * have a 4-byte length prefix:
 * <pre>
 *   topic | partition 4 | sender address | sender port 4 | is a list 1 | message count 4
 *   per message:  property count 4, names and values | body
 * </pre>
 */
public final class HttpSendRequestCodec {
    private HttpSendRequestCodec() {}

    /** Encodes a request. Encoded requests can be concatenated. */
    public static byte[] encode(HttpSendRequest sendRequest) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            write(out, sendRequest.topic());
            out.writeInt(sendRequest.partition());
            write(out, sendRequest.sender().toSocketAddress().getAddress().getAddress());
            out.writeInt(sendRequest.sender().port());
            out.writeBoolean(sendRequest.isList());
            out.writeInt(sendRequest.messages().size());
            for (HttpMessage message : sendRequest.messages()) {
                out.writeInt(message.properties().size());
                for (Map.Entry<String, String> property : message.properties().entrySet()) {
                    write(out, property.getKey());
                    write(out, property.getValue());
                }
                write(out, message.body());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to write to an in-memory stream", e);
        }
        return bytes.toByteArray();
    }

    static List<HttpSendRequest> decode(byte[] bytes) {
        List<HttpSendRequest> sendRequests = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            while (in.available() > 0) {
                sendRequests.add(new HttpSendRequest(
                        text(in),
                        in.readInt(),
                        HostAddress.of(bytes(in), in.readInt()),
                        in.readBoolean(),
                        messages(in, in.readInt())));
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "send requests: " + bytes.length + " bytes (expected: complete requests)", e);
        }
        return sendRequests;
    }

    private static List<HttpMessage> messages(DataInputStream in, int count) throws IOException {
        List<HttpMessage> messages = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Map<String, String> properties = new LinkedHashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                properties.put(text(in), text(in));
            }
            messages.add(new HttpMessage(bytes(in), properties));
        }
        return messages;
    }

    private static void write(DataOutputStream out, String text) throws IOException {
        write(out, text.getBytes(StandardCharsets.UTF_8));
    }

    private static void write(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static String text(DataInputStream in) throws IOException {
        return new String(bytes(in), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new IOException("length: " + length + " (expected: 0.." + in.available() + ")");
        }
        return in.readNBytes(length);
    }
}
