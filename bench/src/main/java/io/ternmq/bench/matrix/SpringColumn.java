package io.ternmq.bench.matrix;

import io.ternmq.TernMQ;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernRetry;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.config.EnableTernMQ;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** {@link TernTemplate} and a {@link TernListener}. Consuming includes the start of a small application context. */
record SpringColumn(TernMQ queue, JavaColumn java, TernTemplate template) implements Column {
    @EnableTernMQ
    static final class Application {
        private final Deliveries deliveries;

        Application(Deliveries deliveries) {
            this.deliveries = deliveries;
        }

        @TernListener(
                topics = "${topic}",
                group = "${topic}",
                tags = "${tags}",
                retry = @TernRetry(attempts = "${attempts}", delay = "1ms"))
        public void handle(byte[] body) {
            JavaColumn.handle(body, deliveries);
        }
    }

    @Override
    public Set<Row> rows() {
        Set<Row> rows = EnumSet.range(Row.PLAIN, Row.FILTERED);
        rows.addAll(Set.of(Row.RETRIES, Row.DEAD_LETTERS));
        return rows;
    }

    @Override
    public void create(Sample sample) {
        java.create(sample);
    }

    @Override
    public void send(Sample sample) throws Exception {
        sample.pipelined(number -> template.sendAsync(JavaColumn.message(sample, number)));
    }

    @Override
    public void call(Sample sample, int number) {
        template.send(sample.topic(), sample.body(number));
    }

    @Override
    public AutoCloseable consume(Sample sample, Deliveries deliveries) throws InterruptedException {
        Map<String, Object> properties = Map.of(
                "topic", sample.topic(),
                "tags", sample.row() == Row.FILTERED ? Sample.WANTED_TAG : "",
                "attempts", sample.row() == Row.DEAD_LETTERS ? "1" : "2");
        var context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("sample", properties));
        context.getBeanFactory().registerSingleton("queue", queue);
        context.registerBean(Application.class, () -> new Application(deliveries));
        context.refresh();
        deliveries.await();
        return context;
    }
}
