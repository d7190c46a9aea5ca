package io.ternmq.checker.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.checker.client.Login;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.client.Rest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The first user, who makes logins required, and the key for all users' secrets. */
final class Administrator {
    static final String USER = "operator";
    static final String SECRET = "secret-of-the-operator";

    private final Testbed testbed;

    Administrator(Testbed testbed) {
        this.testbed = testbed;
        Shell.run("openssl", "rand", "-base64", "-out", keyFile(), "32");
    }

    /** All nodes share it, and it outlives their disks. */
    Path keyFile() {
        return testbed.scratch().resolve("access.key");
    }

    /** Also saves the login for the applications. */
    Login create(Machine server) {
        var rest = new Rest(Duration.ofSeconds(20), Optional.empty());
        return Loop.untilResult("create the first user", () -> {
            try {
                rest.call(
                        server.address(),
                        "PUT",
                        "users/" + USER,
                        Rest.json(Map.of("role", "admin", "secret", SECRET, "password", SECRET)));
            } catch (Rest.ErrorResponse e) {
                server.note("an earlier attempt may have created the user: " + e.getMessage());
            }
            rest.call(server.address(), "POST", "login", Rest.json(Map.of("user", USER, "password", SECRET)));
            JsonNode created = rest.call(server.address(), "POST", "tokens", Rest.json(Map.of("user", USER)));
            var login = new Login(USER, SECRET, created.path("token").asText());
            login.save(testbed.output());
            return login;
        });
    }
}
