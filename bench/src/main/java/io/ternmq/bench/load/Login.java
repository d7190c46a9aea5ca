package io.ternmq.bench.load;

import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

/** Supplies the credentials with which RocketMQ's client signs its requests. */
final class Login {
    private Login() {}

    /**
     * Returns the hook that signs requests, or null if {@code --credentials FILE} was not given. The file has the
     * format that {@code tern user create --save} writes.
     */
    static @Nullable RPCHook of(Options options) {
        String file = options.text("credentials", "");
        if (file.isEmpty()) {
            return null;
        }
        Properties lines = new Properties();
        try (Reader reader = Files.newBufferedReader(Path.of(file))) {
            lines.load(reader);
        } catch (IOException e) {
            throw new UncheckedIOException("--credentials: " + file, e);
        }
        return new AclClientRPCHook(
                new SessionCredentials(lines.getProperty("user", ""), lines.getProperty("secret", "")));
    }
}
