package io.ternmq.broker.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.AccountChange;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Right;
import io.ternmq.admin.Role;
import io.ternmq.admin.ScramCredential;
import io.ternmq.admin.TokenView;
import io.ternmq.log.TurnedClock;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.ScramProof;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateValue;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExpiredSecretTest {
    private static final HostAddress HERE = HostAddress.of(new byte[] {10, 0, 0, 1}, 1234);
    private static final String OLD = "the-old-secret";
    private static final String NEW = "the-new-secret";

    private final TurnedClock clock = new TurnedClock(1_000_000);
    private final Edit edit = new Edit(new StateTable(), 1, false);
    private final Authentication authentication = new Authentication(edit::table, clock);

    enum Mechanism {
        PASSWORD,
        SIGNATURE,
        SCRAM
    }

    @BeforeEach
    void createUser() {
        authentication.configure(AccessMode.REQUIRED, new FixedKey(), PasswordHashing.NONE);
        authentication.records().put(edit, secret(OLD), true, false);
    }

    @ParameterizedTest
    @EnumSource
    void aRotatedSecretDoesNotBlockTheNewOne(Mechanism mechanism) throws Exception {
        rotateAndExpire();

        assertOldSecretBlocksNothing(mechanism);
    }

    @ParameterizedTest
    @EnumSource
    void aReplacedSecretDoesNotBlockTheNewOne(Mechanism mechanism) throws Exception {
        authentication.records().put(edit, secret(NEW), false, true);

        assertOldSecretBlocksNothing(mechanism);
    }

    @ParameterizedTest
    @EnumSource(names = {"SIGNATURE", "SCRAM"})
    void anExpiredSecretAllowsNoMoreGuesses(Mechanism mechanism) {
        rotateAndExpire();

        for (int i = 0; i <= LoginThrottle.FREE_BY_NAME; i++) {
            assertThatThrownBy(() -> logIn(mechanism, OLD)).hasMessageContaining("has expired");
            assertThatThrownBy(() -> logIn(mechanism, "a-guess")).hasMessageContaining("is wrong");
        }

        for (Mechanism any : Mechanism.values()) {
            assertThatThrownBy(() -> logIn(any, OLD)).hasMessageContaining("too many logins");
            assertThatThrownBy(() -> logIn(any, NEW)).hasMessageContaining("too many logins");
        }
    }

    @Test
    void clientsThatRetryAReplacedScramPasswordNeverBlockTheNewOne() throws Exception {
        replaceScramPassword();
        long[] nextAttemptMs = new long[LoginThrottle.PROOFS_MAX - LoginThrottle.FREE_BY_NAME - 1];
        for (int step = 0; step < 600; step++, clock.advance(500)) {
            for (int i = 0; i < nextAttemptMs.length; i++) {
                if (clock.time() >= nextAttemptMs[i]) {
                    assertThatThrownBy(() -> logIn(Mechanism.SCRAM, OLD)).hasMessageContaining("is wrong");
                    nextAttemptMs[i] = clock.time() + authentication.scramFailureDelayMs(HERE, "shop");
                    authentication.loginThrottle().admit(HERE, "shop");
                }
            }
        }
        assertThat(logIn(Mechanism.SCRAM, NEW).name()).isEqualTo("shop");
    }

    @Test
    void aGuesserThatAwaitsNoResponseIsLimitedAfterAScramPasswordIsReplaced() throws Exception {
        replaceScramPassword();
        for (int window = 0; window < 3; window++, clock.advance(LoginThrottle.PROOF_WINDOW_MS)) {
            for (int i = 0; i < LoginThrottle.PROOFS_MAX; i++) {
                assertThatThrownBy(() -> logIn(Mechanism.SCRAM, "a-guess")).hasMessageContaining("is wrong");
            }
            assertThatThrownBy(() -> logIn(Mechanism.SCRAM, NEW)).hasMessageContaining("too many logins");
        }
    }

    private void replaceScramPassword() throws GeneralSecurityException {
        edit.delete(AccountRecords.USERS.key("shop"));
        for (String password : List.of(OLD, NEW)) {
            byte[] salted = hmac("SHA256", password.getBytes(UTF_8), "salt\0\0\0\1");
            ScramKeys keys = Scram.keys(new ScramCredential(256, 1, "salt".getBytes(UTF_8), salted));
            authentication.records().changeScram(edit, "shop", List.of(keys), List.of());
        }
    }

    @Test
    void anOpenConnectionLearnsThatItsSecretHasExpired() throws Exception {
        Principal login = logIn(Mechanism.SCRAM, OLD);
        rotateAndExpire();

        Principal now = authentication.current(login);

        assertThatThrownBy(() -> now.requireSend("orders")).hasMessageContaining("has expired");
        assertThat(authentication.current(now).isAuthenticated()).isFalse();
        assertThat(ForwardedLogin.of(now).resolve(authentication).isAuthenticated())
                .isFalse();
    }

    @Test
    void aRepeatedRotationShortensTheOverlapButNeverExtendsIt() throws Exception {
        AccountRecords records = authentication.records();
        records.rotate(edit, secret(NEW), Duration.ofDays(1));
        Principal old = logIn(Mechanism.SCRAM, OLD);
        Principal renewed = logIn(Mechanism.SCRAM, NEW);

        records.rotate(edit, secret(NEW), Duration.ofSeconds(1));
        records.rotate(edit, secret(NEW), Duration.ofDays(1));
        records.put(edit, secret(NEW), false, true);
        assertThat(authentication.current(old).isAuthenticated()).isTrue();
        clock.advance(1_000);
        records.rotate(edit, secret(NEW), Duration.ofDays(1));

        assertThat(authentication.current(old)).isSameAs(Principal.SECRET_EXPIRED);
        assertThat(authentication.current(renewed).isAuthenticated()).isTrue();
        assertOldSecretBlocksNothing(Mechanism.SIGNATURE);
    }

    @Test
    void aSessionEndsOnTheNodeThatItsRequestWasForwardedTo() {
        Principal login = authentication.bySession("shop", authentication.credentialFingerprint("shop"), 1);
        authentication
                .records()
                .grant(edit, "shop", List.of(new Grant(Grant.Kind.TOPIC, "orders", Set.of(Right.SEND))));
        Principal forwarded = ForwardedLogin.of(authentication.current(login)).resolve(authentication);
        assertThat(forwarded.grants()).hasSize(1);

        rotateAndExpire();

        assertThat(authentication.current(forwarded).isAuthenticated()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", TokenView.SETUP_USER})
    void signedOutSessionsStayEndedOnEveryNodeInABoundedNumberOfRows(String owner) {
        var asText = new Edit(edit.table(), 1, true);
        List<ForwardedLogin> ended = new ArrayList<>();
        for (int i = 1; i <= 3 * Revocations.SESSIONS_OF_OWNER_MAX; i++) {
            Principal login =
                    authentication.bySession(owner, authentication.credentialFingerprint(owner), clock.time() + i);
            assertThat(ForwardedLogin.of(login).resolve(authentication).loginName())
                    .isEqualTo(owner);

            authentication.records().endSession(asText, owner, login.session());

            ended.add(ForwardedLogin.of(login));
            assertThat(ended).noneMatch(each -> each.resolve(authentication).isAuthenticated());
            assertThat(edit.table().count(AccountRecords.TOKENS))
                    .isLessThanOrEqualTo(Revocations.SESSIONS_OF_OWNER_MAX + 1);
        }
    }

    private void assertOldSecretBlocksNothing(Mechanism mechanism) throws GeneralSecurityException {
        int attempts = LoginThrottle.FREE_BY_ADDRESS + 1;
        for (int i = 0; i < attempts; i++) {
            assertThatThrownBy(() -> logIn(mechanism, OLD)).hasMessageContaining("secret of user 'shop' has expired");
        }
        assertThat(logIn(mechanism, NEW).name()).isEqualTo("shop");
        assertThat(authentication.loginThrottle().report())
                .containsExactly(new LoginThrottle.Failure(HERE.withoutPort(), "shop", attempts));
    }

    private void rotateAndExpire() {
        authentication.records().rotate(edit, secret(NEW), Duration.ofSeconds(1));
        clock.advance(1_000);
    }

    private AccountRecords.Prepared secret(String secret) {
        return authentication.records().prepare("shop", new AccountChange(Role.ADMIN, null, null, secret, null));
    }

    private Principal logIn(Mechanism mechanism, String secret) throws GeneralSecurityException {
        byte[] key = secret.getBytes(UTF_8);
        return switch (mechanism) {
            case PASSWORD -> authentication.login(HERE, "shop", secret);
            case SIGNATURE ->
                authentication.signedBy(
                        HERE, "shop", hmac("SHA1", key, "request"), mac -> mac.update("request".getBytes(UTF_8)));
            case SCRAM ->
                authentication.byScram(HERE, "shop", proofOfOneIteration(key)).principal();
        };
    }

    private static ScramProof proofOfOneIteration(byte[] secret) throws GeneralSecurityException {
        byte[] clientKey = hmac("SHA256", hmac("SHA256", secret, "salt\0\0\0\1"), "Client Key");
        byte[] proof = hmac("SHA256", MessageDigest.getInstance("SHA-256").digest(clientKey), "transcript");
        for (int i = 0; i < proof.length; i++) {
            proof[i] ^= clientKey[i];
        }
        return new ScramProof(256, "salt".getBytes(UTF_8), 1, "transcript", proof);
    }

    private static byte[] hmac(String hash, byte[] key, String content) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("Hmac" + hash);
        mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
        return mac.doFinal(content.getBytes(UTF_8));
    }

    private static final class FixedKey implements SecretKeys {
        @Override
        public byte[] find() {
            return new byte[KEY_BYTES];
        }

        @Override
        public byte[] create() {
            return find();
        }
    }

    private record Edit(StateTable table, long nowMs, boolean isText) implements SettingStore.Edit {
        @Override
        public <V> void put(StateKey<V> key, V value) {
            table.apply(
                    key.id(),
                    isText
                            ? StateValue.ofText(key.type().format(value))
                            : key.type().encode(value));
        }

        @Override
        public void delete(StateKey<?> key) {
            table.apply(key.id(), null);
        }
    }
}
