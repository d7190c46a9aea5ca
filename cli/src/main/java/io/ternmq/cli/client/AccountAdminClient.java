package io.ternmq.cli.client;

import io.ternmq.client.json.JsonObject;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.remoting.RequestCode;
import java.util.List;
import java.util.Map;

/** Manages users, their permissions and tokens. Thread-safe. */
public final class AccountAdminClient {

    private final AdminConnection adminConnection;

    public AccountAdminClient(AdminConnection adminConnection) {
        this.adminConnection = adminConnection;
    }

    /**
     * Sends a user request and returns the resulting users.
     *
     * @param action such as {@code grant}
     * @param name the user; empty for all
     */
    public List<JsonObject> users(String action, String name, Map<String, String> fields) {
        return request(action, name, fields).objects("users");
    }

    /**
     * Sends an account request and returns the whole response.
     *
     * @param action such as {@code create-token}
     * @param name the user or token
     */
    public JsonObject request(String action, String name, Map<String, String> fields) {
        String what = action.replace('-', ' ') + (name.isEmpty() ? " users" : " " + name);
        return adminConnection.requestMetadataBroker(broker -> adminConnection
                .call(RequestCode.TERN_ACCOUNTS, what)
                .field("action", action)
                .field("name", name)
                .body(MessageProperties.format(fields))
                .expect(broker, response -> JsonObject.read(response.body())));
    }
}
