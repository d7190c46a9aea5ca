package io.ternmq.compatibility.contract;

import static io.ternmq.compatibility.contract.ContractCase.awaitBodies;
import static io.ternmq.compatibility.contract.ContractCase.consume;
import static io.ternmq.compatibility.contract.ContractCase.eventually;
import static io.ternmq.compatibility.contract.ContractCase.mustSucceed;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.client.json.JsonObject;
import io.ternmq.compatibility.contract.ProtocolClient.Incoming;
import io.ternmq.compatibility.contract.ProtocolClient.Rejection;
import io.ternmq.compatibility.contract.ProtocolClient.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Rights and the audit log. Each scenario returns its outcome, or throws the rejection. */
final class AccessScenarios {
    private AccessScenarios() {}

    static String wrongSecret(ContractCase test) throws Exception {
        User wrong = new User(test.newUser("'send'", "").name(), "another-secret", "tern_unknown");
        return LimitScenarios.send(test, test.newClient(test.protocol, wrong), test.message("any"));
    }

    static String sendWithoutRight(ContractCase test) throws Exception {
        User reader = test.newUser("'receive'", "'receive'");
        return LimitScenarios.send(test, test.newClient(test.protocol, reader), test.message("any"));
    }

    static String receiveWithoutTopicRight(ContractCase test) throws Exception {
        return receive(test, test.newMember("'send'"));
    }

    static String receiveWithoutGroupRight(ContractCase test) throws Exception {
        return receive(test, test.newUser("'receive'", ""));
    }

    private static String receive(ContractCase test, User user) throws Exception {
        Subscription group = test.group();
        mustSucceed(() -> test.sender(Protocol.HTTP).send(test.message("ends the first wait")));
        mustSucceed(() -> test.newClient().receiveOnce(group)); // the same request succeeds with both rights
        test.newClient(test.protocol, user).receiveOnce(group);
        return "accepted";
    }

    /** The last message is delayed, which leaves the consumer two seconds in which it could get the others. */
    static String revokedWhileWaiting(ContractCase test) throws Exception {
        User former = test.newUser("'receive'", "'receive'");
        ProtocolClient http = test.sender(Protocol.HTTP);
        List<Incoming> deliveries = consume(test.newClient(test.protocol, former), test.group(), message -> true);
        http.send(test.message("allowed"));
        awaitBodies(deliveries, 1);

        test.operator.call("PUT", "users/" + former.name(), "{'grants': []}");
        for (int i = 0; i < 6; i++) {
            http.send(test.message("secret"));
        }
        http.send(test.message("last").withDelay(Duration.ofSeconds(2)));
        Subscription witness = new Subscription(test.topic, test.name + "-witness", false, null, null);
        awaitBodies(consume(test.newClient(Protocol.HTTP, test.deployment.user()), witness, message -> true), 8);
        assertThat(deliveries).extracting(Incoming::body).containsOnly("allowed");
        return "nothing more is delivered";
    }

    static String changeWithoutRight(ContractCase test) throws Exception {
        try {
            test.newClient().deleteTopic(test.topic);
        } catch (Rejection rejection) {
            assertThat(test.operator.call("GET", "topics/" + test.topic).text("name", ""))
                    .isEqualTo(test.topic);
            throw rejection;
        }
        return "deleted";
    }

    static String changesAreAudited(ContractCase test) throws Exception {
        User manager = test.newUser("'manage'", "");
        String topic = test.name + "-audited";
        ProtocolClient client = test.newClient(test.protocol, manager);
        client.createTopic(topic);
        client.deleteTopic(topic);
        awaitAudit(test, manager, topic);
        return "audited with user and subject";
    }

    static String commandsAreAudited(ContractCase test) throws Exception {
        User manager = test.newUser("'manage'", "");
        String topic = test.name + "-audited";
        Map<String, String> environment = Map.of(
                "TERN_CONNECT", test.deployment.entry().remoting(),
                "TERN_USER", manager.name(),
                "TERN_SECRET", manager.secret());
        test.deployment.servers().tern(environment, "topic", "create", topic, "--timeout", "30s");
        test.deployment.servers().tern(environment, "topic", "delete", topic, "--timeout", "30s");
        awaitAudit(test, manager, topic);
        return "audited with user and subject";
    }

    private static void awaitAudit(ContractCase test, User manager, String topic) {
        eventually(() -> assertThat(auditOf(test, manager))
                .filteredOn(entry -> entry.text("subject", "").equals(topic))
                .extracting(entry -> entry.text("action", ""))
                .contains("topic delete")
                .containsAnyOf("topic create", "topic set"));
    }

    static String messagingIsNotAudited(ContractCase test) throws Exception {
        User user = test.newUser("'send', 'receive'", "'receive'");
        ProtocolClient client = test.newClient(test.protocol, user);
        List<Incoming> deliveries = consume(client, test.group(), message -> true);
        client.send(test.message("any"));
        awaitBodies(deliveries, 1);
        return auditOf(test, user).size() + " entries";
    }

    private static List<JsonObject> auditOf(ContractCase test, User user) throws Exception {
        return test.operator.call("GET", "audit?text=" + user.name()).objects("items").stream()
                .filter(entry -> entry.text("who", "").startsWith(user.name()))
                .toList();
    }
}
