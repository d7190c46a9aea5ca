package io.ternmq.tests.testserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ternmq.testserver.TernTestServer;
import io.ternmq.testserver.WithTernServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

class ContextCachingTest {
    record Client(TernTestServer server, List<String> events) implements DisposableBean {
        @Autowired
        Client(ConfigurableApplicationContext context) {
            // Looked up, so that Spring knows of no dependency, as with a client that only has the address.
            this(context.getBean(TernTestServer.class), new ArrayList<>());
        }

        @Override
        public void destroy() {
            server.addTopics("last");
            events.add("served while closing");
        }
    }

    @SpringJUnitConfig(Client.class)
    @WithTernServer(topics = "a")
    static class First {}

    @SpringJUnitConfig(Client.class)
    @WithTernServer(topics = "a")
    static class Equal {}

    @SpringJUnitConfig(Client.class)
    @WithTernServer(topics = "b")
    static class Different {}

    @Test
    void onlyEqualAnnotationsShareAServer() {
        assertThat(client(First.class).server())
                .isSameAs(client(Equal.class).server())
                .isNotSameAs(client(Different.class).server());
    }

    @Test
    void theServerStopsAfterTheOtherBeans() {
        Client client = client(First.class);

        context(First.class).markApplicationContextDirty(null);

        assertThat(client.events()).containsExactly("served while closing");
        assertThatIllegalStateException()
                .isThrownBy(() -> client.server().addTopics("late"))
                .withMessageContaining("closed");
    }

    private static Client client(Class<?> test) {
        return context(test).getApplicationContext().getBean(Client.class);
    }

    private static TestContext context(Class<?> test) {
        return new TestContextManager(test).getTestContext();
    }
}
