package io.ternmq.server.client;

import io.ternmq.client.json.JsonObject;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.remoting.RequestCode;
import java.util.List;
import java.util.Map;

/** Manages users, their permissions and tokens. Thread-safe. */
public final class Accounts {

    private final Servers servers;

    public Accounts(Servers servers) {
        this.servers = servers;
    }

    /**
     * Sends a user request and returns the resulting users.
     *
     * @param action such as {@code grant}
     * @param name the user; empty for all
     */
    public List<JsonObject> users(String action, String name, Map<String, String> fields) {
        return ask(action, name, fields).objects("users");
    }

    /**
     * Sends an account request and returns the whole response.
     *
     * @param action such as {@code create-token}
     * @param name the user or token
     */
    public JsonObject ask(String action, String name, Map<String, String> fields) {
        String what = action.replace('-', ' ') + (name.isEmpty() ? " users" : " " + name);
        return servers.askFirstBroker(broker -> servers.call(RequestCode.TERN_ACCOUNTS, what)
                .field("action", action)
                .field("name", name)
                .body(MessageProperties.format(fields))
                .expect(broker, answer -> JsonObject.read(answer.body())));
    }
}
