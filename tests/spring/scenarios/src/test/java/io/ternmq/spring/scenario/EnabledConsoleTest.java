package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.boot.console.ConsoleAutoConfiguration;
import io.ternmq.web.TernConsole;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.util.ClassUtils;

/** {@code ternmq.console.enabled}. */
class EnabledConsoleTest {

    private static final String ENABLED = "--ternmq.console.enabled=true";

    @SpringBootConfiguration
    @ImportAutoConfiguration({TernMQAutoConfiguration.class, ConsoleAutoConfiguration.class})
    static class Plain {}

    private static ConfigurableApplicationContext start(ClassLoader loader, String... settings) {
        var application = new SpringApplication(new DefaultResourceLoader(loader), Plain.class);
        application.setDefaultProperties(Map.of(
                "ternmq.address", "mem:",
                "ternmq.console.port", "0",
                "spring.main.web-application-type", "none",
                "spring.main.lazy-initialization", "true"));
        return application.run(settings);
    }

    @Test
    void isOffByDefault() {
        try (var application = start(getClass().getClassLoader())) {
            assertThat(application.getBeanNamesForType(TernConsole.class)).isEmpty();
        }
    }

    @Test
    void servesTheQueueOrNamesTheNettyThatItNeeds() throws IOException, InterruptedException {
        ClassLoader loader = getClass().getClassLoader();
        if (!ClassUtils.isPresent("io.netty.channel.IoHandler", loader)) { // Spring Boot 3's own version
            assertThatThrownBy(() -> start(loader, ENABLED)).hasStackTraceContaining("netty.version");
            return;
        }
        try (var application = start(loader, ENABLED, "--ternmq.console.token=sixteen-characters")) {
            assertThat(application.getBeanFactory().containsSingleton("ternConsole"))
                    .isTrue();
            application.getBean(TernMQ.class).send(Message.to("orders").body("x"));
            URI url = application.getBean(TernConsole.class).url();
            assertThat(url).hasHost("127.0.0.1");
            HttpClient http = HttpClient.newHttpClient();
            var anonymous = HttpRequest.newBuilder(url.resolve("metrics"));
            assertThat(http.send(anonymous.build(), HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(401);
            for (String path : List.of("metrics", "api/v1/topics")) {
                var request =
                        HttpRequest.newBuilder(url.resolve(path)).header("Authorization", "Bearer sixteen-characters");
                assertThat(http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                                .body())
                        .contains("orders");
            }
        }
    }

    @Test
    void namesTheMissingModule() {
        assertThatThrownBy(() -> start(new FilteredClassLoader("io.ternmq.web"), ENABLED))
                .hasStackTraceContaining("io.ternmq:ternmq-web on the class path");
    }
}
