package io.ternmq.compatibility.contract;

import static io.ternmq.compatibility.contract.ContractCase.awaitBodies;
import static io.ternmq.compatibility.contract.ContractCase.mustSucceed;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.compatibility.contract.ProtocolClient.Incoming;
import io.ternmq.compatibility.contract.ProtocolClient.Outgoing;
import io.ternmq.compatibility.contract.ProtocolClient.Rejection;
import java.util.List;
import java.util.Random;

/** What a topic accepts. Each scenario returns its outcome, or throws the rejection. */
final class LimitScenarios {
    private static final int BODY_BYTES_MAX = 4 << 20;

    private LimitScenarios() {}

    static String largestBody(ContractCase test) throws Exception {
        List<Incoming> deliveries = test.consume(test.group());
        test.deployment.largeBodies().acquire();
        try {
            String body = incompressible(BODY_BYTES_MAX);
            test.sender().send(test.message(body));
            return awaitBodies(deliveries, 1).equals(List.of(body)) ? "intact" : "changed";
        } finally {
            test.deployment.largeBodies().release();
        }
    }

    static String oversizedBody(ContractCase test) throws Exception {
        test.deployment.largeBodies().acquire();
        try {
            return send(test, test.sender(), test.message(incompressible(BODY_BYTES_MAX + 1)));
        } finally {
            test.deployment.largeBodies().release();
        }
    }

    static String oversizedProperty(ContractCase test) throws Exception {
        return send(test, test.sender(), test.message("any").withRegion("x".repeat(33_000)));
    }

    static String emptyBody(ContractCase test) throws Exception {
        return send(test, test.sender(), test.message(""));
    }

    static String readOnlyTopic(ContractCase test) throws Exception {
        // The client learns the route first, so that the server and not the route rejects the send.
        mustSucceed(() -> test.sender().send(test.message("while writable")));
        test.operator.call("PUT", "topics/" + test.topic, "{'writable': false}");
        return send(test, test.sender(), test.message("any"));
    }

    static String wrongMessageType(ContractCase test) throws Exception {
        mustSucceed(() -> test.sender().send(test.message("while any type is accepted")));
        test.operator.call("PUT", "topics/" + test.topic, "{'type': 'fifo'}");
        return send(test, test.sender(), test.message("without an ordering key"));
    }

    static String unknownTopic(ContractCase test) throws Exception {
        String topic = test.name + "-new";
        test.sender().send(new Outgoing(topic, new byte[1], null, null, null, null));
        assertThat(test.operator.call("GET", "topics/" + topic).number("messages", -1))
                .isEqualTo(1);
        return "created";
    }

    /** Checks that a message is stored exactly if it is not rejected. */
    static String send(ContractCase test, ProtocolClient client, Outgoing message) throws Exception {
        int before = test.stored().size();
        try {
            client.send(message);
        } catch (Rejection rejection) {
            assertThat(test.stored()).as("stored despite %s", rejection).hasSize(before);
            throw rejection;
        }
        assertThat(test.stored()).hasSize(before + 1);
        return "stored";
    }

    private static String incompressible(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }
}
