package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Admin;
import io.ternmq.Message;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.listener.TernListenerContainer;
import io.ternmq.spring.listener.TernListenerRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

/** Everything that a listener's method can ask for. */
@ShopTest
class ListenerTest {

    @Autowired
    private TernTemplate template;

    @Autowired
    private Listeners listeners;

    @Autowired
    private TernListenerRegistry registry;

    private List<Object> got(String method, int count) throws InterruptedException {
        BlockingQueue<Object> queue = listeners.got(method);
        List<Object> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Object next = queue.poll(20, TimeUnit.SECONDS);
            assertThat(next).as("%s, after %s", method, all).isNotNull();
            all.add(next);
        }
        return all;
    }

    private void awaitDeadLetterOf(String group) {
        Admin admin = template.queue().admin();
        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() ->
                        assertThat(admin.topic(admin.deadLetterTopic(group))).isPresent());
    }

    @Test
    void aBodyIsWhatTheParameterAsksFor() throws InterruptedException {
        template.send("bytes", new byte[3]);
        template.send("texts", "one");
        template.send("more-texts", "");
        template.send("lists", List.of(new Order("1", 1), new Order("2", 2)));
        template.send("messages", new Order("3", 3));
        assertThat(got("bytes", 1)).containsExactly(3);
        assertThat(got("text", 2)).containsExactlyInAnyOrder("texts: one", "more-texts: ");
        assertThat(got("list", 1)).containsExactly(List.of(new Order("1", 1), new Order("2", 2)));
        assertThat(got("message", 1)).containsExactly(new Order("3", 3));
    }

    @Test
    void headersAreMessagePropertiesAndMetadata() throws InterruptedException {
        Message message =
                Message.to("orders").key("k").property("weight", "250").body(new Order("1", 1));
        template.send(message.tag("open"));
        template.send(message.tag("paid"));
        assertThat(got("order", 1)).containsExactly("Order[id=1, books=1] k 250 null paid");
    }

    @Test
    void onlyMatchingMessagesAreConsumed() throws InterruptedException {
        template.send(Message.to("prices").property("price", "12").body("dear"));
        template.send(Message.to("prices").property("price", "8").body("cheap"));
        assertThat(got("cheap", 1)).containsExactly("cheap");
    }

    @Test
    void onlyUnreadableMessagesOfABatchFail() throws InterruptedException {
        template.send("batches", new Order("1", 1));
        template.send("batches", "no JSON");
        template.send("batches", new Order("2", 2));
        assertThat(got("batch", 2)).containsExactlyInAnyOrder(new Order("1", 1), new Order("2", 2));
        awaitDeadLetterOf("batches");
    }

    @Test
    void aBatchSaysWhichOfItsMessagesFailed() throws InterruptedException {
        template.queue()
                .send(List.of(
                        Message.to("half-good").body("good"),
                        Message.to("half-good").body("bad")));
        assertThat(got("halfGood", 3)).containsExactlyInAnyOrder("good", "bad", "bad");
        awaitDeadLetterOf("half-good");
        assertThat(listeners.got("halfGood")).isEmpty();
    }

    @Test
    void messagesOfOneOrderingGroupKeepTheirOrder() throws InterruptedException {
        List<Object> sent = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            sent.add("step " + i);
            template.send(Message.to("steps").orderingGroup("one").body("step " + i));
        }
        assertThat(got("step", 50)).isEqualTo(sent);
    }

    @Test
    void anotherThreadCanAcknowledgeAMessage() throws InterruptedException {
        template.send("slow", "work");
        assertThat(got("slow", 1)).containsExactly("work");
        assertThat(got("slow", 1)).containsExactly("work");
    }

    @Test
    void returnValueIsTheReply() {
        assertThat(template.request("questions", new Order("1", 21), Order.class))
                .isEqualTo(new Order("1", 42));
    }

    @Test
    void failedMessagesAreTriedAgainAndThenHandledAsDeadLetters() throws InterruptedException {
        template.send("failing", new Order("often", 1));
        assertThat(got("fail", 3)).containsOnly("often");
        assertThat(got("giveUp", 1)).containsExactly("{\"id\":\"often\",\"books\":1}");
        template.send("failing", new Order("disk", 1));
        assertThat(got("giveUp", 1)).containsExactly("{\"id\":\"disk\",\"books\":1}");
        assertThat(got("fail", 1)).containsExactly("disk");
        template.send("failing", new Order("invalid", -1));
        assertThat(got("giveUp", 1)).containsExactly("{\"id\":\"invalid\",\"books\":-1}");
        assertThat(listeners.got("fail")).isEmpty();
    }

    @Test
    void aListenerIsStartedPausedAndStoppedByItsId() throws InterruptedException {
        TernListenerContainer held = registry.listener("held");
        template.send("held", "first");
        assertThat(held.isRunning()).isFalse();
        held.start();
        assertThat(got("held", 1)).containsExactly("first");
        held.pause();
        template.send("held", "second");
        await().atMost(Duration.ofSeconds(25))
                .during(300, TimeUnit.MILLISECONDS)
                .untilAsserted(() -> assertThat(listeners.got("held")).isEmpty());
        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> assertThat(held.lag().messages()).isEqualTo(1));
        held.resume();
        assertThat(got("held", 1)).containsExactly("second");
        held.stop();
        assertThat(held.isRunning()).isFalse();
    }

    @Test
    void aListenerCanBeRegisteredByProgram() {
        List<String> heard = new CopyOnWriteArrayList<>();
        registry.register("late", "late", consumer -> consumer.on("late", message -> heard.add(message.text())));
        template.send("late", "now");
        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> assertThat(heard).containsExactly("now"));
        assertThat(registry.remove("late")).isTrue();
        assertThat(registry.remove("late")).isFalse();
    }
}
