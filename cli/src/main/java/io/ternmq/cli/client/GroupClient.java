package io.ternmq.cli.client;

import io.ternmq.client.json.JsonObject;

/**
 * A group member as the server sees it.
 *
 * @param language the client's programming language
 * @param version RocketMQ's numeric client version
 */
public record GroupClient(String clientId, String address, String language, long version) {

    static GroupClient of(JsonObject json) {
        return new GroupClient(
                json.text("clientId", ""),
                json.text("clientAddr", ""),
                json.text("language", ""),
                json.number("version", 0));
    }
}
