package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.boot.json.JsonAutoConfiguration;
import io.ternmq.spring.listener.TernListenerRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.test.agent.EnabledIfRuntimeHintsAgent;
import org.springframework.aot.test.agent.RuntimeHintsInvocations;
import org.springframework.aot.test.agent.RuntimeHintsRecorder;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.aot.AbstractAotProcessor;

/** What a native image needs: generated code that compiles, and a hint for all that is done by reflection once the application runs. */
@EnabledIfRuntimeHintsAgent
class AheadOfTimeTest {

    private static final String[] SETTINGS = {
        "--ternmq.address=mem:", "--ternmq.consumer.group=native", "--ternmq.connections.other.address=mem:"
    };

    @SpringBootConfiguration(proxyBeanMethods = false)
    @ImportAutoConfiguration({TernMQAutoConfiguration.class, JsonAutoConfiguration.class})
    static class Application {

        final BlockingQueue<Order> heard = new LinkedBlockingQueue<>();

        static ConfigurableApplicationContext start(String... arguments) {
            SpringApplication application = new SpringApplication(Application.class);
            application.setWebApplicationType(WebApplicationType.NONE);
            return application.run(arguments);
        }

        public static void main(String[] arguments) {
            start(arguments);
        }

        @TernListener(topics = "orders")
        void hear(Order order) {
            heard.add(order);
        }
    }

    /** What the build plugins of Spring Boot start, and it keeps the hints. */
    private static final class Processor extends SpringApplicationAotProcessor {

        private RuntimeHints hints = new RuntimeHints();

        Processor(Settings settings) {
            super(Application.class, settings, SETTINGS);
        }

        @Override
        protected void writeHints(RuntimeHints found) {
            hints = found;
            super.writeHints(found);
        }
    }

    @TempDir
    private Path generated;

    private RuntimeHints processed() {
        Processor processor = new Processor(AbstractAotProcessor.Settings.builder()
                .sourceOutput(generated.resolve("sources"))
                .resourceOutput(generated.resolve("resources"))
                .classOutput(generated.resolve("classes"))
                .groupId("io.ternmq")
                .artifactId("scenario")
                .build());
        var _ = processor.process();
        return processor.hints;
    }

    private List<String> sources() throws IOException {
        try (Stream<Path> files = Files.walk(generated.resolve("sources"))) {
            return files.map(Path::toString)
                    .filter(file -> file.endsWith(".java"))
                    .toList();
        }
    }

    @Test
    void allReflectionHasItsHint() throws IOException {
        RuntimeHints hints = processed();
        List<String> sources = sources();
        assertThat(sources).isNotEmpty();
        List<String> arguments = new ArrayList<>(List.of(
                "-nowarn",
                "-proc:none",
                "-d",
                generated.resolve("classes").toString(),
                "-cp",
                System.getProperty("java.class.path")));
        arguments.addAll(sources);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .as("what the compiler says of the generated code")
                .isZero();
        try (ConfigurableApplicationContext application = Application.start(SETTINGS)) {
            RuntimeHintsInvocations reflection = RuntimeHintsRecorder.record(() -> use(application));
            assertThat(reflection)
                    .notMatching(new RuntimeHints())
                    .as("what the agent heard")
                    .isNotEmpty();
            assertThat(reflection).match(hints);
        }
    }

    private static void use(ConfigurableApplicationContext application) {
        try (TernMQ another = TernMQ.open("mem:")) {
            another.send(Message.to("orders").body("text"));
            application.getBean(TernTemplate.class).send("orders", new Order("1", 2));
            assertThat(application.getBean(Application.class).heard.poll(20, TimeUnit.SECONDS))
                    .isEqualTo(new Order("1", 2));
            // The agent records the listener's call only after it has returned.
            application.getBean(TernListenerRegistry.class).stop();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
