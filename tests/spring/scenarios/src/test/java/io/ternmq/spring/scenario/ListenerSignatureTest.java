package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.ReceivedMessage;
import io.ternmq.RequestFailedException;
import io.ternmq.spring.Acknowledgement;
import io.ternmq.spring.TernDeadLetterHandler;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.boot.TernMQProperties;
import io.ternmq.spring.boot.json.JsonAutoConfiguration;
import io.ternmq.spring.listener.TernListenerContainer;
import io.ternmq.spring.listener.TernListenerRegistry;
import jakarta.validation.Valid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kotlin.ResultKt;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.Message;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Parameter shapes and return types of listeners. All of them share the application's default group. */
@SpringBootTest(
        classes = ListenerSignatureTest.Application.class,
        properties = {
            "ternmq.address=mem:",
            "spring.application.name=signatures",
            "spring.main.web-application-type=none",
            "ternmq.consumer.retry.attempts=1"
        })
class ListenerSignatureTest {

    private static final Order ORDER = new Order("1", 2);
    private static final Map<String, BlockingQueue<Object>> RECEIVED = new ConcurrentHashMap<>();

    private static BlockingQueue<Object> received(String topic) {
        return RECEIVED.computeIfAbsent(topic, any -> new LinkedBlockingQueue<>());
    }

    private static Object next(String topic) throws InterruptedException {
        return received(topic).poll(20, TimeUnit.SECONDS);
    }

    @SpringBootConfiguration
    @ImportAutoConfiguration({TernMQAutoConfiguration.class, JsonAutoConfiguration.class})
    @Import({OrderShapes.class, Results.class, Batches.class, Tombstones.class, LocalValidatorFactoryBean.class})
    static class Application {

        @Bean
        Direct<Order> direct() {
            return new Direct<>();
        }
    }

    record Envelope<T>(T content) {}

    abstract static class Shapes<T> {

        @TernListener("plain")
        void plain(T body) {
            received("plain").add(body);
        }

        @TernListener("optional")
        void optional(Optional<T> body) {
            received("optional").add(body);
        }

        @TernListener("message")
        void message(Message<T> message) {
            received("message").add(message.getPayload());
        }

        @TernListener("wildcard")
        void wildcard(Message<? extends List<? extends T>> message) {
            received("wildcard").add(message.getPayload());
        }

        @TernListener("array")
        void array(T[] body) {
            received("array").add(List.of(body));
        }

        @TernListener("nested")
        void nested(Map<String, Envelope<List<T>>> body) {
            received("nested").add(body);
        }

        @TernListener("untyped")
        void untyped(Message<?> message) {
            received("untyped").add(message.getPayload());
        }

        @TernListener(topics = "batch", batch = "5")
        void batch(List<T> bodies) {
            received("batch").addAll(bodies);
        }

        @TernListener(topics = "batch-of-messages", batch = "5")
        void batchOfMessages(List<Message<Envelope<T>>> messages) {
            messages.forEach(message -> received("batch-of-messages").add(message.getPayload()));
        }
    }

    abstract static class Intermediate<U> extends Shapes<U> {}

    static class OrderShapes extends Intermediate<Order> {}

    static class Direct<T> {

        @TernListener("direct")
        void direct(T body) {
            received("direct").add(body);
        }
    }

    /** Each listener's work finishes when the test completes the gate that it has left in {@link #RECEIVED}. */
    static class Results {

        private static CompletableFuture<String> gate(String topic) {
            CompletableFuture<String> gate = new CompletableFuture<>();
            received(topic).add(gate);
            return gate;
        }

        @TernListener("mono")
        Mono<String> mono(String body) {
            return Mono.fromFuture(() -> gate("mono"));
        }

        @TernListener("mono-void")
        Mono<Void> monoOfVoid(String body) {
            return Mono.fromFuture(() -> gate("mono-void")).then();
        }

        @TernListener("flux")
        Flux<String> flux(String body) {
            return Flux.just("first").concatWith(Mono.fromFuture(() -> gate("flux")));
        }

        @TernListener("stage")
        CompletionStage<String> stage(String body) {
            return gate("stage").minimalCompletionStage();
        }

        @TernListener("future")
        Future<String> future(String body) {
            FutureTask<String> task = new FutureTask<>(gate("future")::join);
            new Thread(task).start();
            return task;
        }

        @TernListener("object")
        Object declaredAsObject(String body) {
            return Mono.fromFuture(() -> gate("object"));
        }

        /** The method that Kotlin compiles {@code suspend fun suspended(body: String): String} to. */
        @TernListener("suspend")
        Object suspended(String body, Continuation<? super String> continuation) {
            var _ = gate("suspend")
                    .whenComplete((value, failure) -> IntrinsicsKt.intercepted(continuation)
                            .resumeWith(failure == null ? value : ResultKt.createFailure(failure)));
            return IntrinsicsKt.getCOROUTINE_SUSPENDED();
        }

        @TernDeadLetterHandler
        void dead(ReceivedMessage message) {
            received("dead " + message.topic()).add(message.text());
        }
    }

    static class Tombstones {

        private static void add(String topic, Object body) {
            received(topic).add(Optional.ofNullable(body));
        }

        @TernListener("null-bytes")
        void bytes(byte[] body) {
            add("null-bytes", body);
        }

        @TernListener("null-text")
        void text(String body) {
            add("null-text", body);
        }

        @TernListener("null-number")
        void number(Long body) {
            add("null-number", body);
        }

        @TernListener("null-json")
        void json(@Valid Order body) {
            add("null-json", body);
        }

        @TernListener("null-optional")
        void optional(Optional<Order> body) {
            add("null-optional", body.orElse(null));
        }

        @TernListener("null-message")
        void message(Message<Order> message) {
            add("null-message", message.getPayload());
        }

        @TernListener(topics = "null-batch", batch = "5")
        void batch(List<Order> bodies) {
            bodies.forEach(body -> add("null-batch", body));
        }

        @TernListener("null-primitive")
        void primitive(long body) {
            add("null-primitive", body);
        }

        @TernDeadLetterHandler
        void dead(ReceivedMessage message) {
            received("dead tombstone").add(message.topic());
        }
    }

    static class Batches {

        @TernListener(id = "acknowledged", topics = "acknowledged", batch = "5", autoStartup = "false")
        void acknowledged(@Valid List<Order> orders, Acknowledgement acknowledgement) {
            received("acknowledged").add(acknowledgement);
        }

        @TernDeadLetterHandler
        void dead(Order order) {
            received("dead batch").add(order);
        }
    }

    @Autowired
    private TernTemplate messages;

    @Autowired
    private TernListenerRegistry listeners;

    private long lag(String topic) {
        return messages.queue().admin().lag("signatures", topic).messages();
    }

    @ParameterizedTest
    @ValueSource(strings = {"bytes", "text", "number", "json", "optional", "message", "batch"})
    void aTombstoneArrivesAsNull(String type) throws InterruptedException {
        messages.queue().send(io.ternmq.Message.to("null-" + type).key("gone").nullBody());

        assertThat(next("null-" + type)).isEqualTo(Optional.empty());
    }

    @Test
    void aTombstoneForAPrimitiveIsADeadLetter() throws InterruptedException {
        messages.queue().send(io.ternmq.Message.to("null-primitive").key("gone").nullBody());

        assertThat(next("dead tombstone")).isEqualTo("null-primitive");
    }

    static Stream<Arguments> shapes() {
        Map<String, Envelope<List<Order>>> nested = Map.of("a", new Envelope<>(List.of(ORDER)));
        return Stream.of(
                Arguments.of("plain", ORDER, ORDER),
                Arguments.of("direct", ORDER, ORDER),
                Arguments.of("optional", ORDER, Optional.of(ORDER)),
                Arguments.of("optional", "", Optional.empty()),
                Arguments.of("message", ORDER, ORDER),
                Arguments.of("wildcard", List.of(ORDER), List.of(ORDER)),
                Arguments.of("array", List.of(ORDER), List.of(ORDER)),
                Arguments.of("nested", nested, nested),
                Arguments.of("untyped", "ab", new byte[] {'a', 'b'}),
                Arguments.of("batch", ORDER, ORDER),
                Arguments.of("batch-of-messages", new Envelope<>(ORDER), new Envelope<>(ORDER)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("shapes")
    void aBodyArrivesAsItsDeclaredType(String topic, Object body, Object expected) throws InterruptedException {
        messages.send(topic, body);

        assertThat(next(topic)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mono", "mono-void", "flux", "stage", "future", "object", "suspend"})
    void returnedWorkIsAwaitedAndItsFailureCounts(String topic) throws InterruptedException {
        await().atMost(Duration.ofSeconds(25)).until(() -> lag(topic) == 0);
        messages.send(topic, "succeeds");
        CompletableFuture<?> gate = (CompletableFuture<?>) next(topic);
        assertThat(lag(topic)).isOne();
        gate.complete(null);
        await().atMost(Duration.ofSeconds(25)).until(() -> lag(topic) == 0);

        messages.send(topic, "fails");
        ((CompletableFuture<?>) next(topic)).completeExceptionally(new IllegalStateException("no"));

        assertThat(next("dead " + topic)).isEqualTo("fails");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mono", "stage", "future", "object", "suspend"})
    @SuppressWarnings("unchecked")
    void theRequesterGetsTheResultOrTheFailure(String topic) throws InterruptedException {
        Future<String> answered = CompletableFuture.supplyAsync(() -> messages.request(topic, "a", String.class));
        ((CompletableFuture<String>) next(topic)).complete("response");
        assertThat(answered).succeedsWithin(Duration.ofSeconds(20)).isEqualTo("response");

        Future<String> failed = CompletableFuture.supplyAsync(() -> messages.request(topic, "b", String.class));
        ((CompletableFuture<?>) next(topic)).completeExceptionally(new IllegalStateException("out of stock"));
        assertThatThrownBy(failed::get)
                .cause()
                .isInstanceOf(RequestFailedException.class)
                .hasMessageContaining("out of stock");
    }

    @Test
    void aBatchWithAnInvalidMessageStillWaitsForItsAcknowledgement() throws InterruptedException {
        TernListenerContainer listener = listeners.listener("acknowledged");
        Order invalid = new Order("2", -1);
        messages.queue()
                .send(List.of(
                        io.ternmq.Message.to("acknowledged").body(ORDER),
                        io.ternmq.Message.to("acknowledged").body(invalid)));
        listener.start();

        ((Acknowledgement) next("acknowledged")).deadLetter();

        assertThat(List.of(next("dead batch"), next("dead batch"))).containsExactlyInAnyOrder(ORDER, invalid);
        listener.stop();
        messages.send("acknowledged", ORDER);
        assertThat(listener.lag().messages()).as("lag while stopped").isOne();
    }

    static class ReturnsCallable {
        @TernListener("t")
        Callable<String> on(String body) {
            return () -> body;
        }
    }

    static class ReturnsDisposable {
        @TernListener("t")
        Disposable on(String body) {
            return Mono.just(body).subscribe();
        }
    }

    static class ReturnsStream {
        @TernListener("t")
        Future<Stream<String>> on(String body) {
            return CompletableFuture.completedFuture(Stream.of(body));
        }
    }

    static class ReturnsFutures {
        @TernListener("t")
        List<CompletableFuture<Void>> on(String body) {
            return List.of();
        }
    }

    @EnableAsync
    static class AsyncVoid {
        @Async
        @TernListener("t")
        public void on(String body) {}
    }

    static class SameTopicOtherFilter {
        @TernListener(topics = "t", tags = "a")
        void on(String body) {}

        @TernListener("t, u")
        void other(String body) {}
    }

    static Stream<Arguments> unsupported() {
        return Stream.of(
                Arguments.of(ReturnsCallable.class, "ReturnsCallable.on: return type: java.util.concurrent.Callable"),
                Arguments.of(ReturnsDisposable.class, "ReturnsDisposable.on: return type: reactor.core.Disposable"),
                Arguments.of(ReturnsStream.class, "ReturnsStream.on: return type: java.util.stream.Stream"),
                Arguments.of(ReturnsFutures.class, "ReturnsFutures.on: return type: java.util.List<"),
                Arguments.of(AsyncVoid.class, "AsyncVoid.on: @Async with void"),
                Arguments.of(Direct.class, "Direct.direct: type variable T: unresolved"),
                Arguments.of(SameTopicOtherFilter.class, "expected: a group of its own for each"));
    }

    @ParameterizedTest
    @MethodSource("unsupported")
    void aListenerThatCannotWorkFailsAtStartup(Class<?> listener, String expected) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(TernMQAutoConfiguration.class))
                .withPropertyValues("ternmq.address=mem:", "ternmq.consumer.group=g")
                .withUserConfiguration(listener)
                .run(context -> assertThat(context).getFailure().hasMessageContaining(expected));
    }

    @Test
    void durationPropertiesAreReadInBothNotations() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(TernMQAutoConfiguration.class))
                .withPropertyValues(
                        "ternmq.address=mem:", "ternmq.consumer.close-timeout=1m 30s", "ternmq.health.lag-age=5M")
                .run(context -> {
                    TernMQProperties properties = context.getBean(TernMQProperties.class);
                    assertThat(properties.consumer().closeTimeout()).hasSeconds(90);
                    assertThat(properties.health().lagAge()).hasMinutes(5);
                });
    }
}
