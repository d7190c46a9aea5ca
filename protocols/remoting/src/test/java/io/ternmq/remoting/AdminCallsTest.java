package io.ternmq.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AdminOperation;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.remoting.AdminCallRequest;
import io.ternmq.protocol.remoting.AdminCallResponse;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The request that carries admin calls, and the audit entries of RocketMQ's admin requests. */
@Tag("slow")
class AdminCallsTest {
    private static final long SEED = 32;

    @TempDir
    Path folder;

    private BrokerFixture broker;
    private TestClient client;

    @BeforeEach
    void open() {
        broker = new BrokerFixture(folder);
        client = broker.connect();
        assertThat(call("topics.put", "orders", new TopicAdmin.Change(2, null, null, null, null, null))
                        .rejection())
                .isNull();
        assertThat(call("groups.put", "billing", new GroupAdmin.Change(null, null, null, 3, null, null))
                        .rejection())
                .isNull();
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void aCallIsTypedAndAuditedUnderTheNameThatTheClientGives() {
        AdminCallResponse response = call("topics.get", "orders");

        assertThat(RecordCodec.decode(response.result(), TopicView.class).partitions())
                .isEqualTo(2);
        assertThat(response.shards()).containsExactly("broker-a");
        assertThat(lastAuditEntry())
                .contains("\"who\":\"ada@laptop\"", "\"action\":\"group set\"", "\"retriesMax\":\"3\"");
        assertThat(call("topics.get", "nowhere").rejection().code()).isEqualTo("unknown-topic");
    }

    static Stream<Arguments> changes() {
        return Stream.of(
                Arguments.of(
                        "topic set",
                        "new",
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        Map.of("topic", "new", "readQueueNums", 1, "writeQueueNums", 1, "perm", 6),
                        ""),
                Arguments.of(
                        "topic delete", "orders", RequestCode.DELETE_TOPIC_IN_BROKER, Map.of("topic", "orders"), ""),
                Arguments.of(
                        "group set",
                        "new",
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                        Map.of(),
                        "{\"groupName\":\"new\"}"),
                Arguments.of(
                        "group delete",
                        "billing",
                        RequestCode.DELETE_SUBSCRIPTIONGROUP,
                        Map.of("groupName", "billing"),
                        ""),
                Arguments.of(
                        "group reset",
                        "billing",
                        RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                        Map.of("group", "billing", "topic", "orders", "timestamp", 0),
                        ""),
                Arguments.of(
                        "group copy",
                        "billing",
                        RequestCode.CLONE_GROUP_OFFSET,
                        Map.of("srcGroup", "other", "destGroup", "billing"),
                        ""),
                Arguments.of(
                        "group mode",
                        "billing",
                        RequestCode.SET_MESSAGE_REQUEST_MODE,
                        Map.of(),
                        "{\"topic\":\"orders\",\"consumerGroup\":\"billing\",\"mode\":\"POP\"}"),
                Arguments.of(
                        "key-value set",
                        "k",
                        RequestCode.PUT_KV_CONFIG,
                        Map.of("namespace", "n", "key", "k", "value", "v"),
                        ""),
                Arguments.of(
                        "key-value delete",
                        "k",
                        RequestCode.DELETE_KV_CONFIG,
                        Map.of("namespace", "n", "key", "k"),
                        ""),
                Arguments.of(
                        "server writes",
                        "",
                        RequestCode.WIPE_WRITE_PERM_OF_BROKER,
                        Map.of("brokerName", "broker-a"),
                        ""),
                Arguments.of(
                        "schedule set",
                        "tick",
                        RequestCode.TERN_SCHEDULES,
                        Map.of("action", "put", "name", "tick"),
                        "topic\1orders\2everyMs\0013600000\2"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("changes")
    void everyChangeByRequestCodeIsAudited(
            String action, String subject, int code, Map<String, ?> fields, String body) {
        RemotingFrame response = client.ask(code, fields, body);

        assertThat(response.code()).as(response.remark()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(lastAuditEntry())
                .contains(
                        "\"who\":\"remoting\",\"action\":\"" + action + "\",\"subject\":\"" + subject + "\"",
                        "\"outcome\":\"done\"");
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "c1, 0, done",
        "c1, 1, refused: the consumer responded with code 1",
        "c2, 1, refused: the consumer 'c2' of the group 'billing' is not online"
    })
    void aDirectConsumptionIsAudited(String clientId, int code, String outcome) {
        String id = BrokerFixture.send(client, "orders", 0, "m", Map.of()).get("msgId");
        TestClient consumer = broker.connect();
        String heartbeat = "{\"clientID\":\"c1\",\"consumerDataSet\":[{\"groupName\":\"billing\"}]}";
        assertThat(consumer.ask(RequestCode.HEART_BEAT, Map.of(), heartbeat).code())
                .isEqualTo(ResponseCode.SUCCESS);

        int opaque = client.send(
                RequestCode.CONSUME_MESSAGE_DIRECTLY,
                Map.of("consumerGroup", "billing", "clientId", clientId, "topic", "orders", "msgId", id),
                new byte[0]);
        if (clientId.equals("c1")) {
            consumer.reply(consumer.awaitRequest(RequestCode.CONSUME_MESSAGE_DIRECTLY), code, "{}");
        }

        assertThat(client.awaitAnswer(opaque).code()).isEqualTo(code);
        assertThat(lastAuditEntry())
                .contains(
                        "\"who\":\"remoting\",\"action\":\"member consume\",\"subject\":\"billing\"",
                        "\"client\":\"" + clientId + "\"",
                        "\"topic\":\"orders\"",
                        "\"id\":\"" + id + "\"",
                        "\"outcome\":\"" + outcome + "\"");
    }

    @Test
    void aGroupMayBeNamedTwiceAmongThoseToLeaveOut() {
        assertThat(client.ask(RequestCode.QUERY_CORRECTION_OFFSET, Map.of("topic", "orders", "filterGroups", "a,a"))
                        .code())
                .isEqualTo(ResponseCode.SUCCESS);
    }

    static Stream<Arguments> invalidCalls() {
        return Stream.of(
                Arguments.of("topics.shred", new Object[] {}, "operation: topics.shred"),
                Arguments.of("topics.get", new Object[] {}, "0 arguments (expected: 1)"),
                Arguments.of("topics.get", new Object[] {7}, "(expected: String)"),
                Arguments.of("topics.remove", new Object[] {null}, "argument 1 of topics.remove: null"),
                Arguments.of(
                        "topics.replace",
                        new Object[] {new TopicAdmin.Settings(null, 1, 1, 6, false, Map.of())},
                        "name: null"),
                Arguments.of(
                        "topics.put",
                        new Object[] {
                            "t", new TopicAdmin.Change(1, null, null, null, null, Collections.singletonMap("a", null))
                        },
                        "attributes: null"),
                Arguments.of("keyValues.put", new Object[] {"n", "k", null}, "argument 3 of keyValues.put: null"),
                Arguments.of(
                        "monitor.reading",
                        new Object[] {Collections.nCopies(20_000, AlertMetric.DISK)},
                        "too many values"));
    }

    @ParameterizedTest(name = "{0}: {2}")
    @MethodSource("invalidCalls")
    void anInvalidCallIsRejectedWithWhatIsWrong(String operation, Object[] arguments, String reason) {
        AdminCallResponse.Rejection rejection = call(operation, arguments).rejection();

        assertThat(rejection.kind()).isEqualTo("INVALID");
        assertThat(rejection.detail()).contains(reason);
    }

    @Test
    @Tag("short-form")
    void damagedCallsGetAResponseAndLeaveTheShardRunning() {
        sendDamagedCalls(400);
    }

    @Test
    @Tag("soak")
    void manyMoreDamagedCallsGetAResponse() {
        sendDamagedCalls(2_000);
    }

    private void sendDamagedCalls(int count) {
        List<byte[]> valid = List.of(
                request("topics.replace", new TopicAdmin.Settings("t", 1, 1, 6, false, Map.of("a", "b"))),
                request("offsets.forceReset", "billing", new OffsetAdmin.Target("orders", 1, null, null, 0L), true),
                request(
                        "groups.put",
                        "g",
                        new GroupAdmin.Change(true, null, null, 1, GroupAdmin.Backoff.of(List.of(5L)), Map.of())),
                request("deadLetters.redriveAt", "billing", new DeadLetterAdmin.Batch(List.of(0L, 1L))));
        var random = new Random(SEED);
        for (int i = 0; i < count; i++) {
            byte[] bytes = valid.get(i % valid.size()).clone();
            bytes[random.nextInt(bytes.length)] = (byte) (random.nextBoolean() ? random.nextInt(10) : random.nextInt());

            RemotingFrame response = client.ask(RequestCode.TERN_ADMIN_CALL, Map.of(), bytes);

            assertThat(response.code()).as("call %d", i).isIn(ResponseCode.SUCCESS, ResponseCode.INVALID_PARAMETER);
            if (response.code() == ResponseCode.SUCCESS && decode(response).rejection() != null) {
                assertThat(decode(response).rejection().code())
                        .as("call %d", i)
                        .isNotEqualTo(AdminException.INTERNAL_ERROR);
            }
        }
        assertThat(broker.shard().stats().stoppedReason()).isNull();
    }

    @Test
    @Tag("short-form")
    void extremeArgumentsCauseNoInternalError() {
        callWithExtremeArguments(8);
    }

    @Test
    @Tag("soak")
    void manyMoreExtremeArgumentsCauseNoInternalError() {
        callWithExtremeArguments(30);
    }

    private void callWithExtremeArguments(int callsPerOperation) {
        // The fixture has neither alerts nor a data directory, and a user would end this client's access.
        List<AdminOperation> operations = AdminOperation.all().stream()
                .filter(operation -> !operation.name().matches("(alerts|definitions|monitor|accounts)[.].*"))
                .sorted(Comparator.comparing(AdminOperation::name))
                .toList();
        var random = new Random(SEED);
        Set<String> failed = new TreeSet<>();
        for (AdminOperation operation : operations) {
            call("topics.put", "orders", new TopicAdmin.Change(2, null, null, true, true, null));
            call("groups.put", "orders", new GroupAdmin.Change(null, null, null, 3, null, null));
            call("topics.put", "%DLQ%orders", new TopicAdmin.Change(1, null, null, true, true, null));
            BrokerFixture.send(client, "orders", 0, "body", Map.of("KEYS", "orders"));
            for (int i = 0; i < callsPerOperation; i++) {
                Object[] arguments = Stream.of(operation.method().getGenericParameterTypes())
                        .map(type -> extreme(type, random))
                        .toArray();
                var rejection = call(operation.name(), arguments).rejection();
                if (rejection != null && rejection.code().equals(AdminException.INTERNAL_ERROR)) {
                    failed.add(operation.name());
                }
            }
            assertThat(broker.shard().stats().stoppedReason())
                    .as(operation.name())
                    .isNull();
        }
        assertThat(failed).isEmpty();
    }

    /** Returns a value of the type, usually at an edge of its range. */
    private static Object extreme(Type type, Random random) {
        if (type instanceof ParameterizedType generic) {
            Object element = extreme(generic.getActualTypeArguments()[0], random);
            return generic.getRawType() == Map.class ? Map.of(element, element) : Collections.singletonList(element);
        }
        Class<?> raw = (Class<?>) type;
        if (raw.isRecord()) {
            var components = raw.getRecordComponents();
            Object[] values = Stream.of(components)
                    .map(part -> part.getAnnotatedType().getAnnotations().length > 0 && random.nextInt(3) > 0
                            ? null
                            : extreme(part.getGenericType(), random))
                    .toArray();
            try {
                return raw.getConstructor(Stream.of(components)
                                .map(part -> part.getType())
                                .toArray(Class<?>[]::new))
                        .newInstance(values);
            } catch (ReflectiveOperationException rejected) {
                return extreme(type, random);
            }
        }
        List<?> values = switch (raw.getSimpleName()) {
            case "String" -> List.of("orders", "orders", "orders", "", "", "0--1", "\1\2");
            case "int", "Integer" -> List.of(Integer.MIN_VALUE, -1, 0, 1, 1, Integer.MAX_VALUE);
            case "long", "Long" -> List.of(Long.MIN_VALUE, -1L, 0L, 1L, Long.MAX_VALUE);
            case "boolean", "Boolean" -> List.of(true, false);
            case "byte[]" -> List.of(new byte[0], new byte[1]);
            case "Instant" -> List.of(Instant.MIN, Instant.ofEpochMilli(Long.MIN_VALUE), Instant.EPOCH, Instant.MAX);
            default -> List.of(raw.getEnumConstants());
        };
        return values.get(random.nextInt(values.size()));
    }

    private String lastAuditEntry() {
        AdminCallResponse response = call("audit.list", null, Page.Request.first(1));
        var page = (Page<?>) RecordCodec.decode(
                response.result(), AdminOperation.named("audit.list").method().getGenericReturnType());
        return ((AuditAdmin.Entry) page.items().get(0)).json();
    }

    private AdminCallResponse call(String operation, Object... arguments) {
        return decode(client.ask(RequestCode.TERN_ADMIN_CALL, Map.of(), request(operation, arguments)));
    }

    private static AdminCallResponse decode(RemotingFrame response) {
        return RecordCodec.decode(ByteBufUtil.getBytes(response.body()), AdminCallResponse.class);
    }

    private static byte[] request(String operation, Object... arguments) {
        return RecordCodec.encode(new AdminCallRequest(
                operation,
                "",
                "ada@laptop",
                Stream.of(arguments).map(RecordCodec::encode).toList()));
    }
}
