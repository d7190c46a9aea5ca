package io.ternmq.server.authorization;

import io.ternmq.Credentials;
import java.util.Map;

/** Sends every request of a protocol as one user. Wherever a request names something, it names {@link #TARGET}. */
interface RequestProbe {
    /** The name of a topic, a group, a user and a transactional id. */
    String TARGET = "payroll";

    /** Returns the responses as text, by request. A denial contains {@link #DENIED}. */
    Map<String, String> sendAll(SecuredServer server, Credentials user) throws Exception;

    String DENIED = "<denied>";

    static String text(boolean isDenied, Object response) {
        return (isDenied ? DENIED : "") + response;
    }
}
