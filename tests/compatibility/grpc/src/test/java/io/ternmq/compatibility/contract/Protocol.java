package io.ternmq.compatibility.contract;

import io.ternmq.compatibility.ServerGroup.Endpoints;
import io.ternmq.compatibility.contract.ProtocolClient.Subscription;

/** The columns of the contract. */
enum Protocol {
    REMOTING,
    GRPC,
    MQTT,
    HTTP,
    JAVA;

    ProtocolClient client(Endpoints server, User user) {
        return switch (this) {
            case REMOTING -> new RemotingContractClient(server, user);
            case GRPC -> new GrpcContractClient(server, user);
            case MQTT -> new MqttContractClient(server, user);
            case HTTP -> new HttpContractClient(server, user);
            case JAVA -> new JavaContractClient(server, user);
        };
    }

    /** Returns the group that operators see. MQTT derives it from the share name and the topic filter. */
    String groupOf(Subscription subscription) {
        return this == MQTT
                ? String.join(
                        "|",
                        subscription.group(),
                        subscription.topic(),
                        subscription.tag() == null ? "%23" : subscription.tag())
                : subscription.group();
    }
}
