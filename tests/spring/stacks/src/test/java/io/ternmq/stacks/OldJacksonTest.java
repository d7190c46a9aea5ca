package io.ternmq.stacks;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCounted;
import io.ternmq.UnavailableException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.registry.JsonTree;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Spring Boot 2.7 pins Jackson 2.13, which the build copies to the directory {@code target/old-jackson}. */
class OldJacksonTest {

    @Test
    void theClientReadsResponses() throws Exception {
        List<URL> classPath = new ArrayList<>(
                List.of(Path.of("target/old-jackson/jackson-core.jar").toUri().toURL()));
        for (Class<?> library : List.of(
                JsonObject.class, JsonTree.class, UnavailableException.class, ByteBuf.class, ReferenceCounted.class)) {
            classPath.add(library.getProtectionDomain().getCodeSource().getLocation());
        }
        try (URLClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new), null)) {
            Class<?> type = loader.loadClass(JsonObject.class.getName());
            Object read = type.getMethod("read", String.class).invoke(null, "{a: {b: 1}}");
            assertThat(type.getMethod("toMap").invoke(read)).isEqualTo(Map.of("a", Map.of("b", 1L)));
        }
    }
}
