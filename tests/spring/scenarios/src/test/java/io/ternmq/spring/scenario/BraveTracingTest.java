package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import io.ternmq.Filter;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.TernMQ;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Brave has no links, so Micrometer writes them as tags. */
class BraveTracingTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @SpringBootConfiguration
    @WithoutDatabase
    static class Traced {

        private final List<MutableSpan> batches = new CopyOnWriteArrayList<>();

        @Bean
        SpanHandler inMemory() {
            return new SpanHandler() {
                @Override
                public boolean end(TraceContext context, MutableSpan span, Cause cause) {
                    if ("process orders".equals(span.name())) {
                        batches.add(span);
                    }
                    return true;
                }
            };
        }
    }

    @Test
    void aBatchNamesTheTraceOfEachMessage() {
        List<String> traces =
                IntStream.rangeClosed(1, 20).mapToObj("f%031x"::formatted).toList();
        try (ConfigurableApplicationContext application = SpringApplication.run(
                Traced.class,
                "--ternmq.address=mem:",
                "--management.tracing.sampling.probability=1",
                "--spring.main.web-application-type=none")) {
            TernMQ queue = application.getBean(TernMQ.class);
            queue.admin().putTopic("orders", 1);
            Producer producer = queue.producer().timeout(TIMEOUT).open();
            for (String trace : traces) {
                producer.send(Message.to("orders")
                        .body("42")
                        .property("traceparent", "00-" + trace + "-00000000000000a1-01"));
            }
            queue.consumer("packing")
                    .concurrency(1)
                    .onBatch("orders", Filter.all(), traces.size(), orders -> {})
                    .start();

            List<MutableSpan> batches = application.getBean(Traced.class).batches;
            await().atMost(TIMEOUT).until(() -> !batches.isEmpty());
            assertThat(batches.get(0).tags().values()).containsAll(traces);
        }
    }
}
