package io.ternmq.spring.scenario.promise;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.SendReceipt;
import io.ternmq.spring.TernTemplate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The ways to send and to cancel: every method, on every producer and template that the starter hands out. */
final class SenderRows {

    static final Duration BRIEFLY = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofHours(1);

    /** What a method does with the key of the message that a row is given. */
    enum Kind {
        KEYED,
        UNKEYED,
        DELAYED
    }

    /** @param entrances the producer and its method, as {@link Entrances} names them */
    record Send(List<String> entrances, Kind kind, Consumer<Message> send) {}

    /**
     * @param schedule stores a message that is due in an hour, with this topic and key, and returns its cancellation
     * @param isByKey whether the cancellation needs only the key
     */
    record Cancellation(List<String> entrances, boolean isByKey, Function<Message, Runnable> schedule) {}

    final List<Send> sends = new ArrayList<>();
    final List<Cancellation> cancellations = new ArrayList<>();

    /** The producers are looked up at each use, so that the rows can be listed without an application. */
    SenderRows(Application application) {
        Map<String, Function<Application, Producer>> producers = new LinkedHashMap<>();
        producers.put("TernMQAutoConfiguration.ternMQ()", Application::queue);
        producers.put(
                "TernMQ.producer()",
                running ->
                        running.queue().producer().timeout(Application.PATIENCE).open());
        producers.put("TernTemplate.queue()", running -> running.template().queue());
        producers.forEach((name, producer) -> addProducer(name, () -> producer.apply(application)));

        addTemplate("TernMQAutoConfiguration.ternTemplate(TernMQ)", () -> application.template());
        addTemplate(
                "TernTemplate.by(Producer)",
                () -> application.template().by(application.queue().producer().open()));
    }

    /** The rows of one producer that knows no transactions. */
    SenderRows(Producer producer) {
        addProducer("another instance", () -> producer);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failure shows as a missing message
    private void addProducer(String name, Supplier<Producer> source) {
        BiConsumer<String, BiConsumer<Producer, Message>> add = (method, send) -> sends.add(new Send(
                List.of(name, "Producer." + method), Kind.KEYED, message -> send.accept(source.get(), message)));
        add.accept("send(Message)", Producer::send);
        add.accept("sendAsync(Message)", Producer::sendAsync);
        add.accept("sendOneWay(Message)", Producer::sendOneWay);
        add.accept("send(List)", (producer, message) -> producer.send(List.of(message)));
        add.accept("sendAsync(List)", (producer, message) -> producer.sendAsync(List.of(message)));
        add.accept(
                "reserve(Message)",
                (producer, message) -> producer.reserve(message).send());

        cancellations.add(new Cancellation(List.of(name, "Producer.recall(SendReceipt)"), false, message -> {
            SendReceipt receipt = source.get().send(message.delay(LONG));
            return () -> source.get().recall(receipt);
        }));
        cancellations.add(new Cancellation(List.of(name, "Producer.recall(String, String)"), false, message -> {
            SendReceipt receipt = source.get().send(message.delay(LONG));
            return () ->
                    source.get().recall(message.topic(), receipt.recallHandle().orElseThrow());
        }));
        cancellations.add(new Cancellation(List.of(name, "Producer.cancel(String, String)"), true, message -> {
            source.get().send(job(message));
            return () -> source.get().cancel(message.topic(), message.routingKey());
        }));
    }

    static Message job(Message message) {
        return message.delay(LONG).replacing(message.routingKey());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failure shows as a missing message
    private void addTemplate(String name, Supplier<TernTemplate> source) {
        record Method(String signature, Kind kind, BiConsumer<TernTemplate, Message> send) {}
        List.of(
                        new Method("send(Message)", Kind.KEYED, TernTemplate::send),
                        new Method("sendAsync(Message)", Kind.KEYED, TernTemplate::sendAsync),
                        new Method(
                                "send(String, String, Object)",
                                Kind.KEYED,
                                (template, message) ->
                                        template.send(message.topic(), message.routingKey(), message.body())),
                        new Method(
                                "sendOrdered(String, String, Object)",
                                Kind.KEYED,
                                (template, message) ->
                                        template.sendOrdered(message.topic(), message.routingKey(), message.body())),
                        new Method(
                                "send(String, Object)",
                                Kind.UNKEYED,
                                (template, message) -> template.send(message.topic(), message.body())),
                        new Method(
                                "sendAsync(String, Object)",
                                Kind.UNKEYED,
                                (template, message) -> template.sendAsync(message.topic(), message.body())),
                        new Method(
                                "sendDelayed(String, Object, Duration)",
                                Kind.DELAYED,
                                (template, message) -> template.sendDelayed(message.topic(), message.body(), BRIEFLY)),
                        new Method(
                                "sendCancellable(String, Object, Duration)",
                                Kind.DELAYED,
                                (template, message) ->
                                        template.sendCancellable(message.topic(), message.body(), BRIEFLY)),
                        new Method(
                                "sendCancellable(Message)",
                                Kind.DELAYED,
                                (template, message) -> template.sendCancellable(message.delay(BRIEFLY))))
                .forEach(method -> sends.add(new Send(
                        List.of(name, "TernTemplate." + method.signature()),
                        method.kind(),
                        message -> method.send().accept(source.get(), message))));

        cancellations.add(new Cancellation(List.of(name, "TernTemplate.cancel(String)"), false, message -> {
            String token = source.get().sendCancellable(message.delay(LONG));
            return () -> source.get().cancel(token);
        }));
        cancellations.add(new Cancellation(List.of(name, "TernTemplate.cancel(String, String)"), true, message -> {
            source.get().send(job(message));
            return () -> source.get().cancel(message.topic(), message.routingKey());
        }));
    }
}
