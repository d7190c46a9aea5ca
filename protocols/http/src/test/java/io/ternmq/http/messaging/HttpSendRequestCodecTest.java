package io.ternmq.http.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.protocol.message.HostAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HttpSendRequestCodecTest {
    private static final int ORDERS = 200;

    private final Random random = new Random(7);

    @Test
    void ordersComeOutAsTheyWentIn() {
        List<HttpSendRequest> orders = new ArrayList<>();
        byte[] all = new byte[0];
        for (int i = 0; i < ORDERS; i++) {
            HttpSendRequest order = order();
            byte[] encoded = HttpSendRequestCodec.encode(order);
            all = Arrays.copyOf(all, all.length + encoded.length);
            System.arraycopy(encoded, 0, all, all.length - encoded.length, encoded.length);
            orders.add(order);
        }
        assertThat(HttpSendRequestCodec.decode(all))
                .usingRecursiveFieldByFieldElementComparator()
                .isEqualTo(orders);
    }

    @Test
    void whatWasCutOffIsRefused() {
        for (int i = 0; i < ORDERS; i++) {
            byte[] encoded = HttpSendRequestCodec.encode(order());
            byte[] cut = Arrays.copyOf(encoded, 1 + random.nextInt(encoded.length - 1));
            assertThatThrownBy(() -> HttpSendRequestCodec.decode(cut)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    private HttpSendRequest order() {
        List<HttpMessage> messages = new ArrayList<>();
        for (int count = 1 + random.nextInt(3); count > 0; count--) {
            Map<String, String> properties = new LinkedHashMap<>();
            for (int left = random.nextInt(3); left > 0; left--) {
                properties.put("name " + left, "värde ".repeat(random.nextInt(3)));
            }
            byte[] body = new byte[random.nextInt(300)];
            random.nextBytes(body);
            messages.add(new HttpMessage(body, properties));
        }
        byte[] address = new byte[random.nextBoolean() ? 4 : 16];
        random.nextBytes(address);
        return new HttpSendRequest(
                "orders",
                random.nextInt(9) - 1,
                HostAddress.of(address, random.nextInt(65_536)),
                random.nextBoolean(),
                messages);
    }
}
