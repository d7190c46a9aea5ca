package io.ternmq.cli.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.admin.MessageView;
import io.ternmq.cli.command.MessageFormat;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.ServerFixture;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code tern list} prints on a server without the admin interface is what it prints with that interface. */
class PulledTopicTest {

    @Test
    void pullingFindsWhatBrowsingFinds(@TempDir Path data) {
        try (var server = ServerFixture.start(data);
                TernMQ mq = TernMQ.at("tern://" + server.address())
                        .set("request.timeout", "30s")
                        .open()) {
            mq.admin().putTopic("orders", 2);
            IntStream.range(0, 12)
                    .forEach(i -> mq.send(Message.to("orders").key("k" + i % 5).body("order " + i)));
            var pulled = new PulledTopic(mq, "orders");
            var browsed = new TopicBrowser(EngineMQ.engineOf(mq).serverAdmin(), "orders", true);

            assertThat(lines(pulled, 0, null, null)).hasSize(12).isEqualTo(lines(browsed, 0, null, null));
            assertThat(lines(pulled, 1, null, null)).hasSize(10).isEqualTo(lines(browsed, 1, null, null));
            assertThat(lines(pulled, 0, null, "k1")).hasSize(3).isEqualTo(lines(browsed, 0, null, "k1"));
            MessageView last = browsed.fromIndex("k1", 1).orElseThrow().toList().get(0);
            assertThat(lines(pulled, 0, last.stored(), null))
                    .isNotEmpty()
                    .isEqualTo(lines(browsed, 0, last.stored(), null));
            assertThat(pulled.byId(last.id()).map(MessageFormat::fields)).contains(MessageFormat.fields(last));
            assertThat(pulled.byId(last.offsetId()).map(MessageView::id)).contains(last.id());
            var text = new TopicListing.Search(null, last.stored().plusSeconds(60), null, null, "der 1");
            assertThat(lines(pulled, 0, text)).hasSize(3).isEqualTo(lines(browsed, 0, text));
            var earlier = new TopicListing.Search(null, last.stored(), null, null, null);
            assertThat(lines(pulled, 0, earlier)).hasSizeLessThan(12).isEqualTo(lines(browsed, 0, earlier));
            assertThat(pulled.isReadable()).isTrue();

            var missing = new PulledTopic(mq, "order");
            assertThat(missing.isReadable()).isFalse();
            assertThatThrownBy(missing::existingPartitions).hasMessageContaining("did you mean 'orders'");
        }
    }

    private static List<Map<String, Object>> lines(TopicListing listing, long offset, Instant from, String key) {
        return lines(listing, offset, new TopicListing.Search(from, null, key, null, null));
    }

    private static List<Map<String, Object>> lines(TopicListing listing, long offset, TopicListing.Search search) {
        return listing.existingPartitions().stream()
                .flatMap(partition -> listing.read(partition, offset, search, 2))
                .map(MessageFormat::fields)
                .toList();
    }
}
