package io.ternmq.stacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.fixtures.ManualSection;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs the manual's Spring Boot applications, and compares its other guides with the code of {@link StacksTest}. */
@ExtendWith(OutputCaptureExtension.class)
class GuidesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Pattern TYPE = Pattern.compile("(?:class|interface) (\\w+)");

    /** These stacks are on this module's class path, but not among the guides' dependencies. */
    private static final List<String> OTHER_STACKS = List.of(
            "com.baomidou.mybatisplus.autoconfigure.MybatisPlusAutoConfiguration",
            "com.baomidou.mybatisplus.autoconfigure.MybatisPlusLanguageDriverAutoConfiguration",
            "org.springframework.boot.autoconfigure.jooq.JooqAutoConfiguration",
            "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration",
            "org.springframework.boot.autoconfigure.transaction.jta.JtaAutoConfiguration");

    @TempDir
    private Path directory;

    @Test
    void springExamplePrintsTheDocumentedOutput(CapturedOutput output) throws Exception {
        run(ManualSection.read("docs/clients/spring.md", "Example"), "spring_example", output, database -> {
            assertThat(database.queryForList("SELECT id FROM placed", String.class))
                    .containsExactly("42");
        });
    }

    @Test
    void myBatisGuideShipsTheOrder(CapturedOutput output) throws Exception {
        run(
                ManualSection.read("docs/learn/transactions.md", "Spring Boot with MyBatis"),
                "mybatis_guide",
                output,
                database -> {
                    assertThat(database.queryForList("SELECT id FROM placed", String.class))
                            .containsExactly("42");
                    assertThat(database.queryForList("SELECT id FROM shipment", String.class))
                            .containsExactly("42");
                });
    }

    @ParameterizedTest
    @CsvSource({"MyBatis without Spring, MyBatisShop", "jOOQ, PlainShops", "Jdbi, PlainShops", "JTA, PlainShops"})
    void guideMatchesTheTestedCode(String heading, String shop) throws IOException {
        String tested = compact(Files.readString(Path.of("src/test/java/io/ternmq/stacks", shop + ".java")))
                .replace("Faults.mayThrow();", "")
                .replace("setup.consume(mq,", "mq.consumer(\"shipping\").on(\"orders\",")
                .replace("setup.orders()", "\"orders\"")
                .replace("setup.shipped()", "\"shipped\"");

        for (String paragraph : ManualSection.read("docs/learn/transactions.md", heading)
                .first("java")
                .split("\n\n", -1)) {
            assertThat(tested).contains(compact(paragraph).replace(".start()", ""));
        }
    }

    private static String compact(String code) {
        return code.replaceAll("//.*|\\s", "");
    }

    private void run(ManualSection guide, String databaseName, CapturedOutput output, Consumer<JdbcTemplate> check)
            throws Exception {
        compile(guide);
        Files.writeString(directory.resolve("application.properties"), guide.first("properties"));
        Files.writeString(directory.resolve("schema.sql"), guide.first("sql"));
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase(databaseName);
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (var loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, original)) {
            Thread.currentThread().setContextClassLoader(loader);
            try (ConfigurableApplicationContext context = SpringApplication.run(
                    loader.loadClass("shop.ShopApplication"),
                    "--spring.config.additional-location=" + directory.toUri(),
                    "--spring.datasource.url=" + url,
                    "--spring.main.banner-mode=off",
                    "--spring.autoconfigure.exclude=" + String.join(",", OTHER_STACKS))) {
                await().atMost(PATIENCE).untilAsserted(() -> {
                    assertThat(output.getOut()).containsSubsequence(guide.output());
                    check.accept(new JdbcTemplate(context.getBean(DataSource.class)));
                });
            }
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    private void compile(ManualSection guide) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", directory.toString()));
        for (String code : guide.all("java")) {
            String name = TYPE.matcher(code).results().findFirst().orElseThrow().group(1);
            arguments.add(
                    Files.writeString(directory.resolve(name + ".java"), code).toString());
        }
        var errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
    }
}
