package io.ternmq.jdbc.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.BusyException;
import io.ternmq.TernMQException;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.LimitRules;
import io.ternmq.jdbc.server.Sessions;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SessionTest {
    private static final int SESSIONS = 4;

    /** As pools do for half a minute while the database is away. */
    @Test
    void closingDoesNotWaitForConnectionsThatNeverCome() throws Exception {
        var waiting = new CountDownLatch(SESSIONS);
        List<Session> sessions = new ArrayList<>();
        List<CompletableFuture<Boolean>> asked = new ArrayList<>();
        for (int i = 0; i < SESSIONS; i++) {
            var session = Sessions.dedicated(
                    "test-" + i, () -> neverOpen(waiting), new PostgresDialect("tern_"), System::nanoTime);
            sessions.add(session);
            asked.add(session.submit("testing", connection -> true));
        }
        waiting.await();
        Session.closeAll(Duration.ofMillis(50), sessions.toArray(new Session[0]));
        for (CompletableFuture<Boolean> each : asked) {
            assertThatThrownBy(each::join).hasCauseInstanceOf(TernMQException.class);
        }
    }

    @Test
    void requestsBeyondTheLimitAreRejectedAndReported() throws Exception {
        var waiting = new CountDownLatch(1);
        var session =
                Sessions.dedicated("test", () -> neverOpen(waiting), new PostgresDialect("tern_"), System::nanoTime);
        var unused = session.submit("testing", connection -> true);
        waiting.await();
        for (int i = 0; i < LimitKind.DATABASE_REQUESTS.max(); i++) {
            unused = session.submit("testing", connection -> true);
        }

        assertThatThrownBy(session.submit("testing", connection -> true)::join).hasCauseInstanceOf(BusyException.class);

        assertThat(LimitRules.check(List.of(session.limits())))
                .singleElement()
                .satisfies(problem -> assertThat(problem.kind() + ": " + problem.detail())
                        .matches("overloaded: limit reached once: .* 10,000 of 10,000 in use \\(test\\)"));
        Session.closeAll(Duration.ofMillis(50), session);
    }

    /** Pools and drivers ask the database once more when a connection is given back. */
    @Test
    @Timeout(60)
    void closingDoesNotWaitForConnectionsThatCannotBeGivenBack() throws Exception {
        var closing = new CountDownLatch(1);
        var session =
                Sessions.dedicated("test", () -> neverClosed(closing), new PostgresDialect("tern_"), System::nanoTime);
        assertThat(session.submit("testing", connection -> true).join()).isTrue();
        Session.closeAll(Duration.ofMillis(50), session);
        closing.await();
    }

    private static Connection neverClosed(CountDownLatch closing) {
        return (Connection) Proxy.newProxyInstance(
                SessionTest.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        closing.countDown();
                        waitForEver();
                    }
                    return switch (method.getName()) {
                        case "getNetworkTimeout" -> 0;
                        case "getTransactionIsolation" -> Connection.TRANSACTION_READ_COMMITTED;
                        case "getAutoCommit" -> true;
                        default -> null;
                    };
                });
    }

    private static Connection neverOpen(CountDownLatch waiting) throws SQLException {
        waiting.countDown();
        waitForEver();
        throw new IllegalStateException("nobody ends this wait");
    }

    private static void waitForEver() throws SQLException {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            throw new SQLException("interrupted", "08001", e);
        }
    }
}
