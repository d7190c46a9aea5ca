package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles the manual's Java blocks that no other test covers. {@code ExamplesTest} and {@code GuidesTest} compare some
 * pages with code that runs. Other tests run the complete programs, which start with their package or imports.
 * {@code TestServerPageTest} has the class path for those of the test server.
 */
class ManualExamplesTest {

    private static final Path DOCS = Path.of("../../../docs");
    private static final Pattern JAVA = Pattern.compile("```java\\n(.*?)```", Pattern.DOTALL);

    private static final Pattern COVERED_PAGE = Pattern.compile("(tutorial.*|transactions|tracing|test-server)\\.md");

    /** The imports and the application code that the blocks leave out. */
    private static final String APPLICATION = """
            import static org.assertj.core.api.Assertions.assertThat;
            import io.ternmq.*;
            import io.ternmq.TransactionChecker.Decision;
            import io.ternmq.junit.TestClock;
            import io.ternmq.spring.*;
            import io.ternmq.spring.test.*;
            import io.ternmq.web.TernConsole;
            import java.nio.file.Path;
            import java.time.*;
            import java.util.Map;
            import org.junit.jupiter.api.Test;
            import org.springframework.beans.factory.annotation.Autowired;
            import org.springframework.boot.test.context.SpringBootTest;
            import org.springframework.context.annotation.Bean;
            import org.springframework.stereotype.Service;
            import org.springframework.transaction.annotation.Transactional;

            class Application {
                interface Order { String id(); String getTimeout(); void setTimeout(String token); }
                interface OrderRepository { void save(Order order); boolean existsById(String id); }
                interface Mailer { java.util.concurrent.CompletableFuture<Void> sendAsync(String mail); }
                Mailer mailer;
                io.ternmq.spring.listener.TernListenerRegistry registry;
                TernMQ mq;
                TernTemplate messages;
                javax.sql.DataSource dataSource;
                OrderRepository orders;
                Order order;
                String id, corrected, secret;
                Instant tomorrow;
                Map<String, javax.sql.DataSource> pools;
                Map<String, TernTemplate> templates;
                ThreadLocal<String> TENANT;
                org.springframework.transaction.support.TransactionTemplate transactions;
                java.sql.Connection connection;
                Map<String, Throwable> index(java.util.List<ReceivedMessage> batch) { return Map.of(); }
                void insertAll(java.util.List<ReceivedMessage> batch) {}
                void notifyCarrier(ReceivedMessage message) {}
                void charge(ReceivedMessage message) {}
                void charge(ReceivedMessage message, java.sql.Connection transaction) {}
            """;

    @Test
    void everyJavaBlockCompiles(@TempDir Path directory) throws IOException {
        List<String> members = members();
        assertThat(members).hasSizeGreaterThan(5);
        Path source = directory.resolve("Application.java");
        Files.writeString(source, APPLICATION + String.join("", members) + "}");

        var errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, errors, errors, "-proc:none", "-encoding", "UTF-8", source.toString());

        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
    }

    /** A block that starts with an annotation is a declaration; any other becomes the body of a method. */
    private static List<String> members() throws IOException {
        List<String> members = new ArrayList<>();
        try (Stream<Path> files = Files.walk(DOCS)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                boolean isCovered =
                        COVERED_PAGE.matcher(page.getFileName().toString()).matches();
                Matcher block = JAVA.matcher(Files.readString(page));
                while (block.find()) {
                    String code = block.group(1).replace("{ … }", "{}");
                    if (code.startsWith("import ")
                            || code.startsWith("package ")
                            || (isCovered && !code.startsWith("@Bean"))) {
                        continue;
                    }
                    members.add(
                            code.startsWith("@")
                                    ? code
                                    : "void block" + members.size() + "() throws Exception {\n" + code + "}\n");
                }
            }
        }
        return members;
    }
}
