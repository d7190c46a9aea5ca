package io.ternmq.spring.scenario.promise;

import io.ternmq.Message;
import io.ternmq.PartlyHandledException;
import io.ternmq.ReceivedMessage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tempts a consumer to break the order of the key {@code a}. Its first message stays in its handler until a later
 * message of another key is handled, and then fails once. Thread-safe.
 */
final class KeyedHandler {

    static final String FAILED = "a0 failed";

    final List<String> ended = new CopyOnWriteArrayList<>();
    private final CountDownLatch otherKeyHandled = new CountDownLatch(1);

    static List<Message> messages(String topic, String... bodies) {
        return Stream.of(bodies)
                .map(body ->
                        Message.to(topic).orderingGroup(body.substring(0, 1)).body(body))
                .toList();
    }

    void handle(ReceivedMessage message) throws InterruptedException {
        if (message.text().equals("a0") && !ended.contains(FAILED)) {
            boolean isParallel = otherKeyHandled.await(Application.PATIENCE.toSeconds(), TimeUnit.SECONDS);
            ended.add(isParallel ? FAILED : "a0 has held up the other key");
            throw new IllegalStateException("the first attempt");
        }
        ended.add(message.text());
        if (message.text().startsWith("b")) {
            otherKeyHandled.countDown();
        }
    }

    /** Skips the later messages of a key that has failed. A batch has no parallel handler to wait for. */
    void handleBatch(List<ReceivedMessage> batch) throws InterruptedException {
        otherKeyHandled.countDown();
        PartlyHandledException failure = null;
        for (ReceivedMessage message : batch) {
            try {
                if (failure == null || !message.text().startsWith("a")) {
                    handle(message);
                }
            } catch (IllegalStateException e) {
                failure = new PartlyHandledException(Map.of(message.id(), e));
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    List<String> endedOf(String key) {
        return ended.stream().filter(each -> each.startsWith(key)).toList();
    }
}
