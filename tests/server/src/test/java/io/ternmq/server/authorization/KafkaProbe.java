package io.ternmq.server.authorization;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.Credentials;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** Sends each API that the server advertises, in its newest version, with Kafka's own codec. */
final class KafkaProbe implements RequestProbe {
    /** The errors for a topic, a group, the cluster and a transactional id. */
    private static final Pattern DENIAL = Pattern.compile("[eE]rrorCode=(29|30|31|53)\\b");

    private static final Pattern NAME =
            Pattern.compile("set(Name|Topic|TopicName|GroupId|.*TransactionalId|ResourceName|MemberId)");
    private static final Pattern POSITIVE = Pattern.compile(
            "set(.*MaxBytes|MaxRecords|BatchSize|Count|NumPartitions|ResponsePartitionLimit|TransactionTimeoutMs)");
    private static final Pattern LEFT_OUT = Pattern.compile(
            "set(Assignments|Forgotten.*|Acknowledge.*|Upsertions|TopicPartitions|.*Filters?|ConfigurationKeys)");
    private static final Map<String, Object> VALUES = Map.of(
            "setAcks",
            (short) 1,
            "setReplicationFactor",
            (short) 1,
            "setResourceType",
            (byte) 2,
            "setResourcePatternType",
            (byte) 3,
            "setOperation",
            (byte) 3,
            "setPermissionType",
            (byte) 3,
            "setPrincipal",
            "User:" + TARGET,
            "setHost",
            "*",
            "setReplicaId",
            -1,
            "setMechanism",
            (byte) 1);

    private Uuid topicId = Uuid.ZERO_UUID;

    private record Response(ApiMessage fields, String bytes) {}

    @Override
    public Map<String, String> sendAll(SecuredServer server, Credentials user) throws Exception {
        ApiVersionsResponseData served;
        try (Socket admin = logIn(server, server.admin)) {
            served = (ApiVersionsResponseData)
                    call(admin, new ApiVersionsRequestData(), (short) 0).fields();
            var metadata = (MetadataResponseData) call(admin, new MetadataRequestData().setTopics(null), (short) 12)
                    .fields();
            topicId = metadata.topics().find(TARGET).topicId();
        }
        Map<String, String> responses = new TreeMap<>();
        for (ApiVersionsResponseData.ApiVersion api : served.apiKeys()) {
            ApiKeys key = ApiKeys.forId(api.apiKey());
            short version = (short) Math.min(api.maxVersion(), key.latestVersion());
            ApiMessage request = key.messageType.newRequest();
            fill(request, version);
            try (Socket socket = logIn(server, user)) {
                Response response = call(socket, request, version);
                responses.put(
                        key.name,
                        RequestProbe.text(
                                DENIAL.matcher(response.fields().toString()).find(), response));
            } catch (EOFException closed) {
                responses.put(key.name, "closed");
            }
        }
        return responses;
    }

    /** Sets the fields that the version has, with one element in each list. */
    private void fill(Message message, short version) throws ReflectiveOperationException {
        Schema schema = ((Schema[]) message.getClass().getField("SCHEMAS").get(null))[version];
        for (Method setter : message.getClass().getMethods()) {
            String field =
                    setter.getName().replaceAll("(?<=[a-z0-9])(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
            if (field.startsWith("set_")
                    && schema != null
                    && schema.get(field.substring("set_".length())) != null
                    && !LEFT_OUT.matcher(setter.getName()).matches()) {
                Object value = value(setter.getName(), setter.getGenericParameterTypes()[0], version);
                if (value != null) {
                    setter.invoke(message, value);
                }
            }
        }
    }

    private Object value(String setter, Type type, short version) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType list) {
            Object element = element(list, version);
            return element == null ? null : List.of(element);
        }
        Class<?> raw = (Class<?>) type;
        if (Collection.class.isAssignableFrom(raw)) {
            return raw.getConstructor(Iterator.class)
                    .newInstance(List.of(element((ParameterizedType) raw.getGenericSuperclass(), version))
                            .iterator());
        } else if (raw == BaseRecords.class) {
            return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
        } else if (raw == Uuid.class) {
            return topicId;
        } else if (raw == int.class && POSITIVE.matcher(setter).matches()) {
            return 500;
        }
        return raw == String.class && NAME.matcher(setter).matches()
                ? TARGET
                : setter.equals("setMechanism") && raw == String.class ? "PLAIN" : VALUES.get(setter);
    }

    private Object element(ParameterizedType list, short version) throws ReflectiveOperationException {
        Class<?> type = (Class<?>) list.getActualTypeArguments()[0];
        if (!Message.class.isAssignableFrom(type)) {
            return Map.<Class<?>, Object>of(String.class, TARGET, Integer.class, 0)
                    .get(type);
        }
        var element = (Message) type.getConstructor().newInstance();
        fill(element, version);
        return element instanceof DeleteTopicsRequestData.DeleteTopicState topic
                ? topic.setTopicId(Uuid.ZERO_UUID)
                : element;
    }

    static Socket logIn(SecuredServer server, Credentials user) throws IOException {
        var socket = new Socket(
                InetAddress.getLoopbackAddress(), server.fixture.server().kafkaPort());
        socket.setSoTimeout((int) SecuredServer.TIMEOUT.toMillis());
        call(socket, new SaslHandshakeRequestData().setMechanism("PLAIN"), (short) 1);
        byte[] token = ("\0" + user.accessKey() + "\0" + user.secretKey()).getBytes(UTF_8);
        call(socket, new SaslAuthenticateRequestData().setAuthBytes(token), (short) 1);
        return socket;
    }

    private static Response call(Socket socket, ApiMessage request, short version) throws IOException {
        ApiKeys key = ApiKeys.forId(request.apiKey());
        var header = new RequestHeader(key, version, "probe", 0);
        ByteBuffer out = RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + out.remaining())
                        .putInt(out.remaining())
                        .put(out)
                        .array());
        var in = new DataInputStream(socket.getInputStream());
        byte[] bytes = in.readNBytes(in.readInt());
        ByteBuffer input = ByteBuffer.wrap(bytes);
        ResponseHeader.parse(input, key.responseHeaderVersion(version));
        ApiMessage response = key.messageType.newResponse();
        response.read(new ByteBufferAccessor(input), version);
        return new Response(response, new String(bytes, ISO_8859_1));
    }
}
