package io.ternmq.tests.testserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestServerPageTest {
    private static final Pattern JAVA = Pattern.compile("```java\\n(.*?)```", Pattern.DOTALL);
    private static final String APPLICATION = """
            import static org.awaitility.Awaitility.await;

            import io.ternmq.testserver.*;
            import java.util.Map;
            import org.junit.jupiter.api.Test;
            import org.springframework.beans.factory.annotation.Autowired;
            import org.springframework.boot.test.context.SpringBootTest;
            import org.springframework.kafka.core.KafkaTemplate;

            class Application {
                interface Invoices { int count(); }
            """;

    @Test
    void everyJavaBlockCompiles(@TempDir Path directory) throws IOException {
        List<String> members = JAVA.matcher(Files.readString(Path.of("../../../docs/clients/test-server.md")))
                .results()
                .map(block -> block.group(1))
                .map(code -> code.startsWith("@") ? code : "{" + code + "}")
                .toList();
        assertThat(members).isNotEmpty();
        Path source =
                Files.writeString(directory.resolve("Application.java"), APPLICATION + String.join("", members) + "}");
        var errors = new ByteArrayOutputStream();

        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, "-proc:none", source.toString());

        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
    }
}
