package io.ternmq.server.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Credentials;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** One case of the table: its own user, topic and group on the shared server. */
final class Scene implements AutoCloseable {
    /** The body of the message that only an authorized user may see. */
    static final String PAYLOAD = "confidential-payload";

    private static final AtomicInteger COUNT = new AtomicInteger();

    enum Right {
        /** The positive control. */
        GRANTED,
        NEVER_HAD,
        REVOKED,
        USER_DELETED,
        /** The grant stays, and one of Kafka's DENY rules is added. */
        DENIED
    }

    final SecuredServer server;
    final Right right;
    final String topic;
    final String group;
    final Credentials user;

    /** Whether an MQTT client's right is one on a topic filter instead of one on the topic. */
    boolean grantsFilter;

    private final Deque<AutoCloseable> clients = new ArrayDeque<>();
    private String revocation = "";
    private final List<AclBinding> denials = new ArrayList<>();

    Scene(SecuredServer server, Right right) {
        int number = COUNT.incrementAndGet();
        this.server = server;
        this.right = right;
        this.topic = "topic" + number;
        this.group = "group" + number;
        this.user = new Credentials("user" + number, "secret-of-user" + number);
        server.admin("PUT", "/topics/" + topic, "{'partitions': 1}");
        server.admin("PUT", "/groups/" + group, "");
        createUser();
    }

    void createUser() {
        server.admin("PUT", userPath(), "{'secret': '" + user.secretKey() + "'}");
    }

    /** Grants a right that the case does not take away. */
    void grant(String kind, String name, String action) {
        server.admin(
                "PUT",
                userPath() + "/grants",
                "{'kind': '%s', 'pattern': '%s', 'rights': ['%s']}".formatted(kind, name, action));
    }

    /** Grants the right under test, unless the user never has it. */
    void grantTested(String kind, String name, String action) {
        revocation = "/grants?kind=" + kind + "&pattern=" + name;
        denials.add(new AclBinding(
                kind.equals("group")
                        ? new ResourcePattern(ResourceType.GROUP, name, PatternType.LITERAL)
                        : new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(
                        "User:" + user.accessKey(),
                        "*",
                        action.equals("send") ? AclOperation.WRITE : AclOperation.READ,
                        AclPermissionType.DENY)));
        if (right != Right.NEVER_HAD) {
            grant(kind, name, action);
        }
    }

    /** Revokes or denies the right under test, or deletes the user, as the case says. */
    void withdraw() {
        switch (right) {
            case REVOKED -> server.admin("DELETE", userPath() + revocation, "");
            case USER_DELETED -> server.admin("DELETE", userPath(), "");
            case DENIED ->
                server.adminKafka
                        .createAcls(denials)
                        .all()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join();
            default -> {}
        }
    }

    String userPath() {
        return "/users/" + user.accessKey();
    }

    JsonNode newToken() {
        return server.admin("POST", "/tokens", "{'user': '" + user.accessKey() + "'}");
    }

    JsonNode publish(String body) {
        return server.admin("POST", "/topics/" + topic + "/messages", body);
    }

    /** Leases the group's next message as the administrator. */
    JsonNode take(String fromTopic) {
        return server.admin("POST", "/groups/" + group + "/take?wait=30s&topic=" + fromTopic, "")
                .path("items")
                .path(0);
    }

    boolean isGranted() {
        return right == Right.GRANTED;
    }

    <T extends AutoCloseable> T closeLater(T client) {
        clients.push(client);
        return client;
    }

    @Override
    public void close() {
        for (AutoCloseable client : clients) {
            try {
                client.close();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }
}
