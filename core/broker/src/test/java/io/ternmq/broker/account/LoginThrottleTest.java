package io.ternmq.broker.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.log.TurnedClock;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.RejectedException;
import org.junit.jupiter.api.Test;

class LoginThrottleTest {
    private static final HostAddress HERE = HostAddress.of(new byte[] {10, 0, 0, 1}, 1234);
    private static final HostAddress HERE_AGAIN = HostAddress.of(new byte[] {10, 0, 0, 1}, 999);
    private static final HostAddress THERE = HostAddress.of(new byte[] {10, 0, 0, 2}, 1234);

    private final TurnedClock clock = new TurnedClock(1_000_000);
    private final Limit limit = new Limits(clock::time).get(LimitKind.FAILED_LOGINS);
    private final LoginThrottle loginThrottle = new LoginThrottle(clock, limit);

    private void fail(int times) {
        for (int i = 0; i < times; i++) {
            loginThrottle.failed(HERE, "anna", true, LoginThrottle.NO_DIGEST);
        }
    }

    @Test
    void failedLoginsBackOffWithoutAffectingOtherClients() {
        fail(LoginThrottle.FREE_BY_NAME);
        assertThatCode(() -> loginThrottle.admit(HERE, "anna")).doesNotThrowAnyException();
        fail(1);
        assertThatThrownBy(() -> loginThrottle.admit(HERE_AGAIN, "anna"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("too many logins of 'anna' failed");
        assertThat(limit.hits()).isOne();
        assertThatCode(() -> loginThrottle.admit(HERE, "bert")).doesNotThrowAnyException();
        assertThatCode(() -> loginThrottle.admit(THERE, "anna")).doesNotThrowAnyException();
        clock.advance(1_000);
        assertThatCode(() -> loginThrottle.admit(HERE, "anna")).doesNotThrowAnyException();
        fail(1);
        clock.advance(1_999);
        assertThatThrownBy(() -> loginThrottle.admit(HERE, "anna")).isInstanceOf(RejectedException.class);
    }

    @Test
    void correctSecretIsNotThrottledByAnInstanceWithTheOldSecret() {
        fail(1);
        loginThrottle.succeeded(HERE, "anna");
        fail(LoginThrottle.FREE_BY_ADDRESS + 1);
        assertThatCode(() -> loginThrottle.admit(HERE, "anna")).doesNotThrowAnyException();
    }

    @Test
    void failuresOfOtherUsersAtAnAddressSlowGuessingButBlockNoLogin() {
        for (int i = 0; i < 2 * LoginThrottle.FREE_BY_ADDRESS; i++) {
            loginThrottle.failed(HERE, "retired" + i, true, LoginThrottle.NO_DIGEST);
        }
        assertThatCode(() -> loginThrottle.admit(HERE, "anna")).doesNotThrowAnyException();

        fail(2);
        clock.advance(59_000);

        assertThatThrownBy(() -> loginThrottle.admit(HERE, "anna")).isInstanceOf(RejectedException.class);
    }

    @Test
    void madeUpNamesDoNotResetTheThrottle() {
        fail(LoginThrottle.FREE_BY_NAME + 1);

        for (int i = 0; i < 30_000; i++) {
            loginThrottle.failed(HERE, "nobody" + i, false, LoginThrottle.NO_DIGEST);
        }

        assertThatThrownBy(() -> loginThrottle.admit(HERE, "anna")).isInstanceOf(RejectedException.class);
    }

    @Test
    void failuresAreReportedOnce() {
        fail(3);
        assertThat(loginThrottle.report()).containsExactly(new LoginThrottle.Failure(HERE.withoutPort(), "anna", 3));
        assertThat(loginThrottle.report()).isEmpty();
    }
}
