package io.ternmq.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.message.BatchBody;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.RecordBatchLayout;
import io.ternmq.protocol.message.WideRecords;
import io.ternmq.protocol.remoting.FrameBody;
import io.ternmq.protocol.remoting.HeaderFormat;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.SendRequest;
import io.ternmq.shard.PartitionEpochs;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SendAndPullTest {
    private BrokerFixture broker;
    private TestClient client;

    @BeforeEach
    void open(@TempDir Path folder) {
        broker = new BrokerFixture(folder);
        client = broker.connect();
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @ParameterizedTest
    @EnumSource(HeaderFormat.class)
    void aSentMessageIsPulledAsItWasSent(HeaderFormat format) {
        client.speaking(format);

        RemotingFrame sent = BrokerFixture.send(
                client, "orders", 1, "paid", Map.of("TAGS", "blue", "KEYS", "k1 k2", "UNIQ_KEY", "U1", "own", "x"));
        RemotingFrame pulled = client.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", "orders", 1, 0));

        assertThat(sent.code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(sent.getInt("queueId")).isEqualTo(1);
        assertThat(sent.getLong("queueOffset")).isZero();
        assertThat(sent.get("transactionId")).isEqualTo("U1");
        assertThat(pulled.code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(pulled.getLong("nextBeginOffset")).isEqualTo(1);
        assertThat(pulled.getLong("minOffset")).isZero();
        assertThat(pulled.getLong("maxOffset")).isEqualTo(1);
        assertThat(pulled.getLong("suggestWhichBrokerId")).isZero();
        MessageRecord record = records(pulled).get(0);
        assertThat(record.topic()).isEqualTo("orders");
        assertThat(record.queueId()).isEqualTo(1);
        assertThat(record.flag()).isEqualTo(7);
        assertThat(new String(record.body(), StandardCharsets.UTF_8)).isEqualTo("paid");
        assertThat(record.bodyCrcMatches()).isTrue();
        assertThat(record.property("own")).isEqualTo("x");
        assertThat(record.bornHost().port()).isEqualTo(client.port());
        assertThat(record.storeHost().port()).isEqualTo(broker.server().brokerPort());
        assertThat(OffsetMessageId.decode(sent.getRequired("msgId")).position()).isEqualTo(record.position());
    }

    @Test
    void aConsumerThatKeepsItsOffsetSkipsNothingOfARecreatedTopic() {
        Map<String, Object> queue = Map.of("consumerGroup", "g", "topic", "orders", "queueId", 0);
        Map<String, Object> commit = new HashMap<>(queue);
        commit.put("commitOffset", 1);
        BrokerFixture.send(client, "orders", 0, "old", Map.of());
        client.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", "orders", 0, 0));
        client.ask(RequestCode.DELETE_TOPIC_IN_BROKER, Map.of("topic", "orders"));
        BrokerFixture.send(client, "orders", 0, "first", Map.of());
        BrokerFixture.send(client, "orders", 0, "second", Map.of());

        client.ask(RequestCode.UPDATE_CONSUMER_OFFSET, commit);
        RemotingFrame stale = client.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", "orders", 0, 1));

        assertThat(client.ask(RequestCode.QUERY_CONSUMER_OFFSET, queue).getLong("offset"))
                .isZero();
        assertThat(stale.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(stale.getLong("nextBeginOffset")).isZero();
        assertThat(records(client.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", "orders", 0, 0))))
                .hasSize(2);
        assertThat(records(client.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", "orders", 0, 1))))
                .hasSize(1);
    }

    @Test
    void aConsumerThatBringsItsOffsetFromALostSiteSkipsNothing(@TempDir Path site) throws IOException {
        Map<String, Object> commit = new HashMap<>(Map.of("consumerGroup", "g", "topic", "orders", "queueId", 0));
        try (var before = new BrokerFixture(site)) {
            TestClient producer = before.connect();
            BrokerFixture.send(producer, "orders", 0, "kept", Map.of());
            commit.put("commitOffset", 1);
            producer.ask(RequestCode.UPDATE_CONSUMER_OFFSET, commit);
        }
        var settings = ShardSettings.of(LogSettings.defaults(), ShardSettings.Flush.ASYNC);
        try (ShardLog log = ShardLog.open(settings, DiskDirectory.open(site), () -> 0, ShardListener.NO_OP)) {
            PartitionEpochs.markTruncated(log, false);
        }

        try (var after = new BrokerFixture(site)) {
            TestClient moved = after.connect();
            for (String body : List.of("first", "second", "third")) {
                BrokerFixture.send(moved, "orders", 0, body, Map.of());
            }
            commit.put("commitOffset", 3);
            assertThat(moved.ask(RequestCode.UPDATE_CONSUMER_OFFSET, commit).remark())
                    .contains("from before a failover");
            for (int offset : List.of(3, 9)) {
                RemotingFrame stale =
                        moved.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", "orders", 0, offset));
                assertThat(stale.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
                assertThat(stale.getLong("nextBeginOffset")).isOne();
            }
            assertThat(records(moved.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", "orders", 0, 1))))
                    .hasSize(3);
            assertThat(moved.ask(RequestCode.UPDATE_CONSUMER_OFFSET, commit).code())
                    .isEqualTo(ResponseCode.SUCCESS);

            for (String group : List.of("g", "new")) {
                assertThat(records(after.connect()
                                .ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields(group, "orders", 0, 3))))
                        .hasSize(1);
            }
        }
    }

    @Test
    void aTopicMadeByASendHasItsTemplatesQueuesAndIsInTheRouteAtOnce() {
        BrokerFixture.send(client, "orders", 0, "m", Map.of());

        String route = TestClient.text(client.ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", "orders")));

        assertThat(route)
                .contains(
                        "\"readQueueNums\":4",
                        "\"writeQueueNums\":4",
                        "\"perm\":6",
                        "127.0.0.1:" + broker.server().brokerPort());
    }

    @Test
    void whereTopicsAreNotMadeByASendItIsRefused(@TempDir Path other) {
        try (BrokerFixture strict = new BrokerFixture(other, new CreationRules(false, true))) {
            TestClient strictClient = strict.connect();

            assertThat(BrokerFixture.send(strictClient, "orders", 0, "m", Map.of())
                            .code())
                    .isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
            assertThat(strictClient
                            .ask(RequestCode.GET_ROUTEINFO_BY_TOPIC, Map.of("topic", "TBW102"))
                            .code())
                    .isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        }
    }

    @Test
    void invalidSendIsRejectedWithAReason() {
        BrokerFixture.send(client, "orders", 0, "m", Map.of());

        assertThat(BrokerFixture.send(client, "orders", 4, "m", Map.of()).code())
                .isEqualTo(ResponseCode.INVALID_PARAMETER);
        assertThat(BrokerFixture.send(client, "no such name!", 0, "m", Map.of()).code())
                .isEqualTo(ResponseCode.INVALID_PARAMETER);
        assertThat(BrokerFixture.send(client, "SCHEDULE_TOPIC_XXXX", 0, "m", Map.of())
                        .code())
                .isEqualTo(ResponseCode.NO_PERMISSION);
    }

    @Test
    void aSendWithoutARequiredFieldIsAnsweredWithItsName() {
        RemotingFrame answer = client.ask(RequestCode.SEND_MESSAGE_V2, Map.of("b", "orders"));

        assertThat(answer.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(answer.remark()).contains("producerGroup", "missing");
    }

    @Test
    void aBatchBecomesMessagesInOrderWithOneIdEach() {
        Map<String, Object> fields = BrokerFixture.sendFields("orders", 2, Map.of());
        fields.put("m", true);

        RemotingFrame sent =
                client.ask(RequestCode.SEND_BATCH_MESSAGE, fields, BatchBytes.of(List.of("one", "two", "three")));
        RemotingFrame pulled = client.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", "orders", 2, 0));

        assertThat(sent.getRequired("msgId").split(",")).hasSize(3);
        assertThat(sent.getLong("queueOffset")).isZero();
        assertThat(records(pulled))
                .extracting(record -> new String(record.body(), StandardCharsets.UTF_8))
                .containsExactly("one", "two", "three");
    }

    @Test
    void aBatchIsAcknowledgedWithoutIdsOnRequest() {
        Map<String, Object> fields = BrokerFixture.sendFields("orders", 2, Map.of());
        fields.put(SendRequest.WITHOUT_IDS, true);
        client.ask(RequestCode.SEND_BATCH_MESSAGE, fields, BatchBytes.of(List.of("one", "two")));

        RemotingFrame sent = client.ask(RequestCode.SEND_BATCH_MESSAGE, fields, BatchBytes.of(List.of("3", "4")));

        assertThat(sent.get("msgId")).isNull();
        assertThat(sent.getLong("queueOffset")).isEqualTo(2);
    }

    @Test
    void onlyAPullThatAcceptsShortFormsGetsThem() {
        client.ask(
                RequestCode.SEND_BATCH_MESSAGE,
                BrokerFixture.sendFields("orders", 2, Map.of()),
                BatchBytes.of(List.of("one", "two")));
        Map<String, Object> fields = BrokerFixture.pullFields("g", "orders", 2, 0);

        for (boolean accepts : new boolean[] {false, true}) {
            fields.put(RecordBatchLayout.FIELD, accepts);
            ByteBuf body = client.ask(RequestCode.PULL_MESSAGE, fields).body().slice();

            assertThat(body.getByte(body.getInt(0)) < 0).isEqualTo(accepts);
        }
    }

    @ParameterizedTest
    @CsvSource({"500, 0, 1.1", "1, 1000, 1.9"})
    void deltasFillTheResponseWithAtMostTwiceItsSizeOfStoredRecords(int bodyBytes, int tagBytes, double gainMin) {
        int bytesMax = 20_000;
        byte[] batch = BatchBytes.of(
                Collections.nCopies(100, "x".repeat(bodyBytes)), "UNIQ_KEY\1id\2TAGS\1t" + "t".repeat(tagBytes) + "\2");
        client.ask(RequestCode.SEND_BATCH_MESSAGE, BrokerFixture.sendFields("orders", 2, Map.of()), batch);
        Map<String, Object> fields = BrokerFixture.pullFields("g", "orders", 2, 0);
        fields.putAll(Map.of("maxMsgNums", 100, "maxMsgBytes", bytesMax));

        RemotingFrame full = client.ask(RequestCode.PULL_MESSAGE, fields);
        fields.put(RecordBatchLayout.FIELD, true);
        RemotingFrame compact = client.ask(RequestCode.PULL_MESSAGE, fields);

        int recordBytes = full.body().getInt(full.body().readerIndex());
        int fullCount = bytesMax / recordBytes;
        assertThat(full.getLong("nextBeginOffset")).isEqualTo(fullCount);
        assertThat(compact.body().readableBytes()).isLessThanOrEqualTo(bytesMax);
        assertThat(compact.getLong("nextBeginOffset"))
                .isBetween((long) (gainMin * fullCount), 2L * bytesMax / recordBytes);
    }

    @Test
    void onlyAClientThatAsksForWideRecordsGetsOne() {
        String large = "x".repeat(70_000);
        byte[] properties = MessageProperties.format(Map.of("UNIQ_KEY", "id", "small", "s", "large", large));
        ByteBuffer item = ByteBuffer.allocate(23 + properties.length);
        item.putInt(item.capacity())
                .putLong(0)
                .putInt(0)
                .putInt(1)
                .put((byte) 'b')
                .putShort(BatchBody.WIDE_LENGTH)
                .put(properties);
        client.ask(RequestCode.SEND_BATCH_MESSAGE, BrokerFixture.sendFields("orders", 2, Map.of()), item.array());

        for (boolean batches : List.of(false, true)) {
            Map<String, Object> fields = BrokerFixture.pullFields("g", "orders", 2, 0);
            fields.put(RecordBatchLayout.FIELD, batches);
            MessageRecord narrow = pullOnlyRecord(fields);
            assertThat(narrow.magic()).isEqualTo(MessageRecordLayout.MAGIC_V1);
            assertThat(narrow.property("TERN_OMITTED")).isEqualTo("large");
            assertThat(narrow.property("small")).isEqualTo("s");

            fields.put(WideRecords.FIELD, true);
            MessageRecord wide = pullOnlyRecord(fields);
            assertThat(wide.property("large")).isEqualTo(large);
            assertThat(wide.position()).isEqualTo(narrow.position());
        }
    }

    private MessageRecord pullOnlyRecord(Map<String, Object> fields) {
        byte[] bytes = ByteBufUtil.getBytes(
                client.ask(RequestCode.PULL_MESSAGE, fields).body());
        MessageRecord record = new MessageRecord().wrap(new UnsafeBuffer(bytes), 0, bytes.length);
        assertThat(record.validate()).isNull();
        return record;
    }

    @Test
    void eachMessageOfABatchKeepsItsOwnPropertiesAndIsFoundByItsId() {
        List<String> properties = List.of(
                "UNIQ_KEY\1id0\2TAGS\1a\2",
                "UNIQ_KEY\1id1\2TAGS\1a\2",
                "UNIQ_KEY\1id2\2TAGS\1b\2",
                "UNIQ_KEY\1id3\2KEYS\1k\2",
                "UNIQ_KEY\1id4\2KEYS\1k\2",
                "UNIQ_KEY\1id5\2TAGS\1b\2",
                "UNIQ_KEY\1id6\2TAGS\1b\2");
        var batch = new ByteArrayOutputStream();
        for (int i = 0; i < properties.size(); i++) {
            batch.writeBytes(BatchBytes.of(List.of("x".repeat(i + 1)), properties.get(i)));
        }

        client.ask(
                RequestCode.SEND_BATCH_MESSAGE, BrokerFixture.sendFields("orders", 2, Map.of()), batch.toByteArray());

        for (int i = 0; i < properties.size(); i++) {
            List<MessageRecord> found = records(client.ask(RequestCode.QUERY_MESSAGE, query("orders", "id" + i)));
            assertThat(found).hasSize(1);
            assertThat(found.get(0).bodyLength()).isEqualTo(i + 1);
            assertThat(found.get(0).bodyCrcMatches()).isTrue();
        }
        assertThat(records(client.ask(RequestCode.QUERY_MESSAGE, query("orders", "k"))))
                .hasSize(2);
        Map<String, Object> tagged = BrokerFixture.pullFields("g", "orders", 2, 0);
        tagged.put("subscription", "b");
        assertThat(records(client.ask(RequestCode.PULL_MESSAGE, tagged)))
                .extracting(MessageRecord::queueOffset)
                .containsExactly(2L, 5L, 6L);
    }

    @Test
    void aSimilarMessageInAnotherBatchIsStoredInItsOwnTopic() {
        for (String topic : List.of("orders", "others")) {
            client.ask(
                    RequestCode.SEND_BATCH_MESSAGE,
                    BrokerFixture.sendFields(topic, 0, Map.of()),
                    BatchBytes.of(List.of("one", "two")));

            assertThat(records(client.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", topic, 0, 0))))
                    .extracting(MessageRecord::topic)
                    .containsExactly(topic, topic);
        }
    }

    @Test
    void aBatchThatTakesMoreRoomThanItSeemsIsStoredWhole() {
        List<String> bodies =
                IntStream.range(0, 3_000).mapToObj(i -> "message " + i).toList();

        client.ask(
                RequestCode.SEND_BATCH_MESSAGE,
                BrokerFixture.sendFields("orders", 2, Map.of()),
                BatchBytes.of(bodies, "")); // each gets properties that were not sent

        for (int offset : new int[] {0, 1_500, 2_990}) {
            RemotingFrame pulled =
                    client.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", "orders", 2, offset));
            assertThat(records(pulled))
                    .first()
                    .extracting(record -> new String(record.body(), StandardCharsets.UTF_8))
                    .isEqualTo("message " + offset);
        }
    }

    @Test
    void aMalformedBatchIsRefusedAndTheConnectionStays() {
        Map<String, Object> fields = BrokerFixture.sendFields("orders", 0, Map.of());
        BrokerFixture.send(client, "orders", 0, "m", Map.of());

        assertThat(client.ask(RequestCode.SEND_BATCH_MESSAGE, fields, new byte[] {0, 0, 0, 9, 1})
                        .code())
                .isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        assertThat(client.isEnded()).isFalse();
    }

    @Test
    void aOnewaySendIsStoredAndNotAnswered() {
        BrokerFixture.send(client, "orders", 0, "first", Map.of());
        client.tell(RequestCode.SEND_MESSAGE_V2, BrokerFixture.sendFields("orders", 0, Map.of()), new byte[] {1});
        await().until(() -> client.ask(RequestCode.GET_MAX_OFFSET, Map.of("topic", "orders", "queueId", 0))
                        .getLong("offset")
                == 2);

        assertThat(client.answer(2)).isNull();
    }

    @Test
    void aPullWaitsUntilItsMessageComes() {
        BrokerFixture.send(client, "orders", 0, "first", Map.of());
        Map<String, Object> fields = BrokerFixture.pullFields("g", "orders", 0, 1);
        fields.put("sysFlag", 4 | 2);

        int waiting = client.send(RequestCode.PULL_MESSAGE, fields, new byte[0]);
        client.ask(RequestCode.GET_MAX_OFFSET, Map.of("topic", "orders", "queueId", 0));
        assertThat(client.answer(waiting)).isNull();
        BrokerFixture.send(client, "orders", 0, "second", Map.of());
        await().until(() -> client.answer(waiting) != null);

        assertThat(client.answer(waiting).code()).isEqualTo(ResponseCode.SUCCESS);
        assertThat(records(client.answer(waiting))).hasSize(1);
    }

    @Test
    void aPullThatWaitedInVainIsAnsweredWithItsOwnOffset() {
        BrokerFixture.send(client, "orders", 0, "first", Map.of());
        Map<String, Object> fields = BrokerFixture.pullFields("g", "orders", 0, 1);
        fields.put("sysFlag", 4 | 2);

        int waiting = client.send(RequestCode.PULL_MESSAGE, fields, new byte[0]);
        await().until(() -> {
            broker.clock.advance(1_000);
            return client.answer(waiting) != null;
        });

        assertThat(client.answer(waiting).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        assertThat(client.answer(waiting).getLong("nextBeginOffset")).isEqualTo(1);
    }

    @Test
    void aPullOutsideOfTheQueueIsMovedIntoIt() {
        BrokerFixture.send(client, "orders", 0, "first", Map.of());

        RemotingFrame behind = client.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", "orders", 0, 9));

        assertThat(behind.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(behind.getLong("nextBeginOffset")).isEqualTo(1);
    }

    @Test
    void aFilterPassesItsTagsAndSaysHowFarItLooked() {
        BrokerFixture.send(client, "orders", 0, "a", Map.of("TAGS", "red"));
        BrokerFixture.send(client, "orders", 0, "b", Map.of("TAGS", "blue"));
        BrokerFixture.send(client, "orders", 0, "c", Map.of());
        Map<String, Object> blue = BrokerFixture.pullFields("g", "orders", 0, 0);
        blue.put("subscription", "blue || green");
        Map<String, Object> green = BrokerFixture.pullFields("g", "orders", 0, 0);
        green.put("subscription", "green");

        RemotingFrame found = client.ask(RequestCode.PULL_MESSAGE, blue);
        RemotingFrame nothing = client.ask(RequestCode.PULL_MESSAGE, green);

        assertThat(records(found)).hasSize(1);
        assertThat(found.getLong("nextBeginOffset")).isEqualTo(3);
        assertThat(nothing.code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);
        assertThat(nothing.getLong("nextBeginOffset")).isEqualTo(3);
    }

    @Test
    void aPullWithoutASubscriptionIsRejected() {
        BrokerFixture.send(client, "orders", 0, "a", Map.of());
        Map<String, Object> fields = BrokerFixture.pullFields("g", "orders", 0, 0);
        fields.put("sysFlag", 0);

        assertThat(client.ask(RequestCode.PULL_MESSAGE, fields).code()).isEqualTo(ResponseCode.SUBSCRIPTION_NOT_EXIST);
    }

    @Test
    void aDelayedMessageComesWhenItIsDue() {
        BrokerFixture.send(client, "orders", 0, "now", Map.of());
        RemotingFrame sent = BrokerFixture.send(client, "orders", 0, "later", Map.of("DELAY", "1"));
        Map<String, Object> fields = BrokerFixture.pullFields("g", "orders", 0, 1);

        assertThat(sent.getInt("queueId")).isZero();
        assertThat(client.ask(RequestCode.PULL_MESSAGE, fields).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
        await().until(() -> {
            broker.clock.advance(1_000);
            return client.ask(RequestCode.PULL_MESSAGE, fields).code() == ResponseCode.SUCCESS;
        });
    }

    @Test
    void aMessageHandedBackComesAgainInTheRetryTopicAndAtLastAsADeadLetter() {
        heartbeat("g");
        RemotingFrame sent = BrokerFixture.send(client, "orders", 0, "poison", Map.of("TAGS", "t"));
        long position = OffsetMessageId.decode(sent.getRequired("msgId")).position();

        Map<String, Object> again = Map.of("group", "g", "offset", position, "delayLevel", 1, "originTopic", "orders");
        assertThat(client.ask(RequestCode.CONSUMER_SEND_MSG_BACK, again).code()).isEqualTo(ResponseCode.SUCCESS);
        Map<String, Object> retries = BrokerFixture.pullFields("g", "%RETRY%g", 0, 0);
        await().until(() -> {
            broker.clock.advance(1_000);
            return client.ask(RequestCode.PULL_MESSAGE, retries).code() == ResponseCode.SUCCESS;
        });
        MessageRecord retried =
                records(client.ask(RequestCode.PULL_MESSAGE, retries)).get(0);
        assertThat(retried.reconsumeTimes()).isEqualTo(1);
        assertThat(retried.property("RETRY_TOPIC")).isEqualTo("orders");

        Map<String, Object> never =
                Map.of("group", "g", "offset", retried.position(), "delayLevel", -1, "originTopic", "orders");
        assertThat(client.ask(RequestCode.CONSUMER_SEND_MSG_BACK, never).code()).isEqualTo(ResponseCode.SUCCESS);
        MessageRecord dead = records(
                        client.ask(RequestCode.PULL_MESSAGE, BrokerFixture.pullFields("g", "%DLQ%g", 0, 0)))
                .get(0);
        assertThat(new String(dead.body(), StandardCharsets.UTF_8)).isEqualTo("poison");
        assertThat(dead.property("ORIGIN_MESSAGE_ID")).isEqualTo(sent.get("msgId"));
    }

    @Test
    void aMessageIsFoundByItsKeysAndItsId() {
        RemotingFrame sent =
                BrokerFixture.send(client, "orders", 0, "found", Map.of("KEYS", "k1 k2", "UNIQ_KEY", "U7"));
        long position = OffsetMessageId.decode(sent.getRequired("msgId")).position();

        RemotingFrame byKey = client.ask(RequestCode.QUERY_MESSAGE, query("orders", "k2"));
        RemotingFrame byOther = client.ask(RequestCode.QUERY_MESSAGE, query("orders", "k3"));
        RemotingFrame byId = client.ask(RequestCode.VIEW_MESSAGE_BY_ID, Map.of("offset", position));
        RemotingFrame byWrongId = client.ask(RequestCode.VIEW_MESSAGE_BY_ID, Map.of("offset", position + 1));

        assertThat(records(byKey)).hasSize(1);
        assertThat(byOther.code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        assertThat(records(byId)).hasSize(1);
        assertThat(byWrongId.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
    }

    private void heartbeat(String group) {
        String body = "{\"clientID\":\"me\",\"consumerDataSet\":[{\"groupName\":\"" + group
                + "\",\"subscriptionDataSet\":[{\"topic\":\"orders\",\"subString\":\"*\",\"subVersion\":1}]}]}";
        assertThat(client.ask(RequestCode.HEART_BEAT, Map.of(), body).code()).isEqualTo(ResponseCode.SUCCESS);
    }

    private static Map<String, Object> query(String topic, String key) {
        return Map.of("topic", topic, "key", key, "maxNum", 8, "beginTimestamp", 0, "endTimestamp", Long.MAX_VALUE);
    }

    static List<MessageRecord> records(RemotingFrame frame) {
        ByteBuf body = frame.body();
        UnsafeBuffer view = new UnsafeBuffer(0, 0);
        FrameBody.wrap(view, body);
        List<MessageRecord> records = new ArrayList<>();
        for (int at = 0; at < view.capacity(); ) {
            int length = view.getInt(at, ByteOrder.BIG_ENDIAN);
            records.add(new MessageRecord().wrap(view, at, length));
            at += length;
        }
        return records;
    }
}
