package io.ternmq.server.authorization;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.Credentials;
import io.ternmq.client.wire.Call;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.remoting.PullRequest;
import io.ternmq.protocol.remoting.RequestCode;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Sends each {@link RequestCode}. */
record RemotingProbe(String offsetId) implements RequestProbe {
    private static final String NAMES =
            "a b c group groupName producerGroup srcGroup destGroup clientID clientId username name namespace key value statsKey statsName"
                    + " topicList defaultTopic";
    private static final String ZEROS =
            "e f g h offset queueOffset commitOffset timestamp beginTimestamp endTimestamp index pollTime subVersion suspendTimeoutMillis delayLevel tranStateTableOffset sysFlag flag bornTimestamp";
    private static final String ONES = "d count maxNum maxMsgNums readQueueNums writeQueueNums defaultTopicQueueNums";
    private static final String BODY = """
            {"topic": "@", "group": "@", "groupName": "@", "consumerGroup": "@", "clientID": "@", "clientId": "@",
             "username": "@", "password": "@", "subject": "User:@", "mode": "POP", "messageModel": "CLUSTERING",
             "topicConfigList": [{"topicName": "@"}], "groupConfigList": [{"groupName": "@"}],
             "consumerDataSet": [{"groupName": "@"}], "acks": [{"c": "@", "t": "@", "b": "AQ=="}],
             "policies": [{"entries": [{"resource": "Topic:@", "actions": ["Sub"], "decision": "Allow"}]}],
             "mqSet": [{"topic": "@", "brokerName": "broker-a", "queueId": 0}]}""".replace("@", TARGET);

    @Override
    public Map<String, String> sendAll(SecuredServer server, Credentials user) throws IllegalAccessException {
        Map<String, String> responses = new TreeMap<>();
        try (var client = new RemotingClient(server, user)) {
            for (Field code : RequestCode.class.getFields()) {
                Call call = RemotingClient.call(code.getInt(null), TARGET, TARGET);
                fields(code.getInt(null)).forEach(call::field);
                String response = client.start(call.body(BODY.getBytes(UTF_8))).join();
                responses.put(code.getName(), RequestProbe.text(response.equals(Transport.REJECTED), response));
            }
        }
        return responses;
    }

    private Map<String, String> fields(int code) {
        String position = Long.toString(OffsetMessageId.decode(offsetId).position());
        Map<String, String> fields = new TreeMap<>(Map.of(
                "subject",
                "User:" + TARGET,
                "action",
                "list",
                "perm",
                "6",
                "brokerName",
                "broker-a",
                "cluster",
                "DefaultCluster",
                "invisibleTime",
                "60000",
                "subscription",
                "*",
                "extraInfo",
                "0 1 60000 0 0 broker-a 0 0",
                "msgId",
                offsetId,
                "commitLogOffset",
                position));
        Map.of(NAMES, TARGET, ZEROS, "0", ONES, "1")
                .forEach((names, value) -> Stream.of(names.split(" ", -1)).forEach(name -> fields.put(name, value)));
        switch (code) {
            case RequestCode.CONSUMER_SEND_MSG_BACK, RequestCode.VIEW_MESSAGE_BY_ID -> fields.put("offset", position);
            case RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE ->
                fields.put("sysFlag", Integer.toString(PullRequest.FLAG_SUBSCRIPTION));
            default -> {}
        }
        fields.put("job", "CANCEL 0 1 " + TARGET);
        return fields;
    }
}
