package io.ternmq.server.schema;

import static io.ternmq.fixtures.MockSchemaRegistry.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WrappersProto;
import io.ternmq.admin.DecodedRecord;
import io.ternmq.admin.DecodedRecord.Outcome;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.fixtures.MockSchemaRegistry;
import io.ternmq.protocol.access.Principal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The formats' own libraries write the valid records. */
class RegistryDecoderTest {
    private static final String CUSTOMER = """
            {"type": "record", "name": "shop.Customer", "fields": [{"name": "id", "type": "long"}]}""";
    private static final String ORDER = """
            {"type": "record", "name": "shop.Order", "fields": [
              {"name": "customer", "type": "shop.Customer"},
              {"name": "note", "type": ["null", "string"]},
              {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}},
              {"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
              {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}},
              {"name": "day", "type": {"type": "int", "logicalType": "date"}},
              {"name": "weights", "type": {"type": "array", "items": "double"}},
              {"name": "flags", "type": {"type": "map", "values": "boolean"}},
              {"name": "hash", "type": {"type": "fixed", "name": "Hash", "size": 2}}]}""";
    private static final String ITEM_PROTO = """
            name: "item.proto" package: "shop" syntax: "proto3"
            message_type { name: "Item" field { name: "sku" number: 1 type: TYPE_STRING }
                                        field { name: "count" number: 2 type: TYPE_UINT64 } }""";
    private static final String CART_PROTO = """
            name: "cart.proto" package: "shop" syntax: "proto3"
            dependency: ["item.proto", "google/protobuf/timestamp.proto", "google/protobuf/wrappers.proto"]
            enum_type { name: "State" value { name: "NEW" number: 0 } }
            message_type { name: "Node" field { name: "next" number: 1 type_name: "Node" label: LABEL_REPEATED } }
            message_type { name: "Outer" nested_type { name: "Cart" oneof_decl { name: "payment" }
              nested_type { name: "TagsEntry" options { map_entry: true }
                field { name: "key" number: 1 type: TYPE_INT32 } field { name: "value" number: 2 type: TYPE_BYTES } }
              field { name: "first_item" number: 1 type_name: "Item" }
              field { name: "state" number: 2 type_name: "State" }
              field { name: "deltas" number: 3 type: TYPE_SINT32 label: LABEL_REPEATED }
              field { name: "tags" number: 4 type_name: "TagsEntry" label: LABEL_REPEATED }
              field { name: "at" number: 5 type_name: ".google.protobuf.Timestamp" }
              field { name: "gift" number: 6 type_name: ".google.protobuf.BoolValue" }
              field { name: "card" number: 7 type: TYPE_STRING oneof_index: 0 }
              field { name: "cash" number: 8 type: TYPE_FLOAT oneof_index: 0 } } }""";

    private final AtomicLong nowMs = new AtomicLong(1_000_000);
    private final Limits limits = new Limits(nowMs::get);
    private MockSchemaRegistry registry;
    private RegistryDecoder decoder;

    @BeforeEach
    void start() throws IOException {
        registry = new MockSchemaRegistry();
        decoder = new RegistryDecoder(
                new SchemaRegistrySettings(URI.create(registry.url()), "", null), nowMs::get, limits);
    }

    @AfterEach
    void stop() {
        decoder.close();
        registry.close();
    }

    @Test
    void avroWithAReferenceIsShownWithPlainUnionsAndLogicalTypes() throws IOException {
        assertThat(decode(order()).text()).isEqualTo("""
                {"customer":{"id":9007199254740993},"note":"<b>é</b>","state":"PAID","total":10.50,\
                "at":"1970-01-01T00:00:01.000002Z","day":"1970-01-03","weights":[0.5,2.0],"flags":{"a":true},\
                "hash":"YWI="}""");
        assertThat(decode(avro("\"bytes\"", "616263")).text()).isEqualTo("\"YWJj\"");
    }

    @Test
    void protobufWithImportsIsMergedAndShownWithItsDefaults() throws Exception {
        assertThat(decode(cart()).text()).isEqualTo("""
                {"first_item":{"sku":"a","count":18446744073709551615},"state":"NEW","deltas":[-1,2,3],\
                "tags":{"7":"Yg=="},"at":"1970-01-01T00:01:00Z","gift":false,"cash":1.5}""");
    }

    @Test
    void jsonKeepsItsNumbers() {
        assertThat(decode(json("a-value", "{}", "{ \"n\": [1.10, 1e400] }")).text())
                .isEqualTo("{\"n\":[1.10,1e400]}");
        assertThat(decode(json("a-value", "{}", "{} x")).outcome()).isEqualTo(Outcome.UNDECODABLE);
    }

    @Test
    void aSmallRecordCannotTakeMuchTimeMemoryOrStack() throws Exception {
        String list = "{\"type\":\"record\",\"name\":\"L\",\"fields\":[{\"name\":\"%s\",\"type\":%s}]}";
        String array = "{\"type\":\"array\",\"items\":%s}";
        int nodes = DecodedRecord.schemaIdOf(cart());
        ByteString nested = ByteString.EMPTY;
        for (int i = 0; i < 200; i++) {
            var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(nested);
            nested = UnknownFieldSet.newBuilder()
                    .addField(1, field.build())
                    .build()
                    .toByteString();
        }

        assertRejected(avro(array.formatted("\"null\""), "80a8d6b907"), "200000 values");
        assertRejected(avro(array.formatted(list.formatted("n".repeat(999), "\"null\"")), "80a8d6b907"), "characters");
        assertRejected(avro(list.formatted("self", "\"L\""), ""), "64 levels");
        assertRejected(avro("\"string\"", "80a8d6b907"), "length: 1000000000");
        assertRejected(avro("{\"type\":\"fixed\",\"name\":\"F\",\"size\":2000000000}", ""), "length: 2000000000");
        assertRejected(record(nodes, hex("00" + "0a00".repeat(300_000))), "200000 values");
        assertRejected(
                record(nodes, ByteString.copyFrom(new byte[1]).concat(nested).toByteArray()), "64 levels");
        assertRejected(record(nodes, hex("00" + "13".repeat(100_000))), "does not match");
        assertRejected(json("a-value", "{}", "[".repeat(100_000)), "64 levels");
        assertRejected(json("a-value", "{}", " ".repeat(DecodedRecord.BYTES_MAX)), "bytes");
        assertThat(limits.get(LimitKind.DECODED_RECORD).hits()).isEqualTo(7);
    }

    @Test
    void aCorruptedRecordGivesValidJsonOrAReason() throws Exception {
        var random = new Random(93);
        var parser = new ObjectMapper();
        for (byte[] valid : List.of(order(), cart(), json("a-value", "{}", "{\"a\":[1,\"b\",null]}"))) {
            assertThat(decode(valid).outcome()).isEqualTo(Outcome.DECODED);
            for (int i = 0; i < 3_000; i++) {
                byte[] corrupted = Arrays.copyOf(valid, valid.length - (i % 4 == 0 ? random.nextInt(9) : 0));
                for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                    corrupted[random.nextInt(DecodedRecord.HEADER_BYTES, corrupted.length)] = (byte) random.nextInt();
                }
                DecodedRecord decoded = decoder.decode(Principal.OWNER, corrupted);
                assertThat(decoded.text())
                        .as(HexFormat.of().formatHex(corrupted))
                        .isNotBlank();
                if (decoded.outcome() == Outcome.DECODED) {
                    assertThat(parser.readTree(decoded.text()).isMissingNode()).isFalse();
                }
            }
        }
    }

    @Test
    void aUserSeesOnlySchemasThatAreRegisteredForTheirTopics() {
        var user = new Principal("shop", 0, Role.APPLICATION, List.of(Grant.parse("topic:shop=receive")));
        for (String subject : List.of("shop-value", "shop-key", "shop-Order", "shop")) {
            byte[] own = json(subject, "{\"title\": \"Order\", \"x\": \"" + subject + "\"}", "{\"a\":1}");
            assertThat(decode(user, own).outcome()).as(subject).isEqualTo(Outcome.DECODED);
        }
        for (String subject : List.of("pay-value", "shop-pay-value", "shop-secrets", "Order", "%DLQ%shop-value")) {
            int id = registry.register(subject, "AVRO", "\"secret" + subject.length() + "\"");
            assertThat(decode(record(id, new byte[0])).text()).contains("cannot be used");
            assertThat(decode(user, record(id, new byte[0]))).isEqualTo(hidden(id));
        }
        assertThat(decode(user, record(999, new byte[0]))).isEqualTo(hidden(999));

        byte[] shared = json("pay-key", "true", "1");
        assertThat(decode(user, shared).outcome()).isEqualTo(Outcome.UNDECODABLE);
        registry.register("shop-key", "JSON", "true");
        nowMs.addAndGet(SchemaCache.RETRY_MS);
        patiently().until(() -> decoder.decode(user, shared).outcome() == Outcome.DECODED);
    }

    private static DecodedRecord hidden(int id) {
        return DecodedRecord.failed(
                Outcome.UNDECODABLE, id, "the registry has no schema " + id + " for a topic that you may read");
    }

    @Test
    void aNumberOfEightBytesIsNoRecordWithAnUnknownSchema() {
        assertThat(decode(hex("0000019400000001")).outcome()).isEqualTo(Outcome.PLAIN);
        assertThat(decode(hex("000000000000002a")).outcome()).isEqualTo(Outcome.PLAIN);
    }

    @Test
    void theCacheAndTheSizeOfASchemaAreLimited() {
        String padding = " ".repeat(SchemaLoader.TEXT_CHARS_MAX - 1_000);
        List<byte[]> records = List.of("int", "long", "boolean", "null", "string").stream()
                .map(type -> avro('"' + type + '"' + padding, "00"))
                .toList();
        records.forEach(this::decode);
        assertThat(limits.get(LimitKind.SCHEMA_CACHE).hits()).isOne();
        assertThat(decoder.decode(Principal.OWNER, records.get(1)).outcome()).isEqualTo(Outcome.DECODED);
        assertThat(decoder.decode(Principal.OWNER, records.get(0)).outcome()).isEqualTo(Outcome.PENDING);

        assertRejected(avro("\"int\"" + padding + " ".repeat(1_000), "00"), "over 524288 characters");
        registry.register("loop", "AVRO", "\"Missing\"", "loop");
        assertRejected(record(registry.register("x", "AVRO", "\"Other\"", "loop"), new byte[0]), "cannot be used");
    }

    @Test
    void oneUserCannotTakeAllLookups() {
        registry.hang(true);
        for (int id = 1; id <= SchemaCache.USER_LOOKUPS_MAX + 3; id++) {
            var _ = decoder.decode(Principal.OWNER, record(id, new byte[0]));
        }
        var _ = decoder.decode(new Principal("ada", 0, Role.READER, List.of()), record(99, new byte[0]));
        assertThat(limits.get(LimitKind.SCHEMA_LOOKUPS).hits()).isEqualTo(3);
    }

    @Test
    void aCachedSchemaOutlivesTheRegistry() throws IOException {
        byte[] order = order();
        assertThat(decode(order).outcome()).isEqualTo(Outcome.DECODED);
        registry.close();
        nowMs.addAndGet(SchemaCache.REFRESH_MS);

        patiently().until(() -> {
            assertThat(decoder.decode(Principal.OWNER, order).outcome()).isEqualTo(Outcome.DECODED);
            return !decoder.problems().isEmpty();
        });
        assertThat(decode(order).outcome()).isEqualTo(Outcome.DECODED);
        assertThat(decode(record(99, new byte[0])).outcome()).isEqualTo(Outcome.UNAVAILABLE);
    }

    private void assertRejected(byte[] record, String reason) {
        DecodedRecord decoded = decode(record);
        assertThat(decoded.outcome()).as(reason).isEqualTo(Outcome.UNDECODABLE);
        assertThat(decoded.text()).contains(reason);
    }

    private DecodedRecord decode(byte[] record) {
        return decode(Principal.OWNER, record);
    }

    private DecodedRecord decode(Principal user, byte[] record) {
        return patiently().until(() -> decoder.decode(user, record), found -> found.outcome() != Outcome.PENDING);
    }

    private static ConditionFactory patiently() {
        return await().pollInSameThread().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofMinutes(1));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    private byte[] avro(String schema, String digits) {
        return record(registry.register("any-value", "AVRO", schema), hex(digits));
    }

    private byte[] json(String subject, String schema, String data) {
        return record(registry.register(subject, "JSON", schema), data.getBytes(UTF_8));
    }

    private byte[] order() throws IOException {
        var parser = new Schema.Parser();
        parser.parse(CUSTOMER);
        Schema schema = parser.parse(ORDER);
        Object order =
                new GenericDatumReader<>(schema).read(null, DecoderFactory.get().jsonDecoder(schema, """
                {"customer": {"id": 9007199254740993}, "note": {"string": "<b>é</b>"}, "state": "PAID",
                 "total": "\\u0004\\u001a", "at": 1000002, "day": 2, "weights": [0.5, 2], "flags": {"a": true},
                 "hash": "ab"}"""));
        var bytes = new ByteArrayOutputStream();
        BinaryEncoder out = EncoderFactory.get().blockingBinaryEncoder(bytes, null);
        new GenericDatumWriter<>(schema).write(order, out);
        out.flush();
        registry.register("shop/customer v1", "AVRO", CUSTOMER);
        return record(registry.register("orders-value", "AVRO", ORDER, "shop/customer v1"), bytes.toByteArray());
    }

    /** Returns two messages in a row, which Protobuf reads as their merge. */
    private byte[] cart() throws Exception {
        FileDescriptorProto item = TextFormat.parse(ITEM_PROTO, FileDescriptorProto.class);
        FileDescriptorProto cart = TextFormat.parse(CART_PROTO, FileDescriptorProto.class);
        FileDescriptor file = FileDescriptor.buildFrom(cart, new FileDescriptor[] {
            FileDescriptor.buildFrom(item, new FileDescriptor[0]),
            TimestampProto.getDescriptor(),
            WrappersProto.getDescriptor()
        });
        var bytes = new ByteArrayOutputStream();
        bytes.write(hex("040200")); // two indexes: 1, 0
        for (String text : List.of(
                "first_item { sku: 'a' } deltas: [-1, 2] tags { key: 7 value: 'a' } card: 'x' at { seconds: 60 }",
                "first_item { count: 18446744073709551615 } deltas: 3 tags { key: 7 value: 'b' } cash: 1.5 gift {}")) {
            var message = DynamicMessage.newBuilder(
                    file.getMessageTypes().get(1).getNestedTypes().get(0));
            TextFormat.merge(text, message);
            message.build().writeTo(bytes);
        }
        registry.register("item.proto", "PROTOBUF", Base64.getEncoder().encodeToString(item.toByteArray()));
        String serialized = Base64.getEncoder().encodeToString(cart.toByteArray());
        return record(registry.register("carts-value", "PROTOBUF", serialized, "item.proto"), bytes.toByteArray());
    }
}
