package io.ternmq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.broker.ShardSettings.Flush;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.account.AccessMode;
import io.ternmq.broker.account.AccountChange;
import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Grant;
import io.ternmq.broker.account.PasswordHashing;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.account.Role;
import io.ternmq.broker.account.SecretKeys;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.manage.Accounts;
import io.ternmq.broker.manage.Desk;
import io.ternmq.broker.manage.Management;
import io.ternmq.broker.manage.ShardAccess;
import io.ternmq.broker.manage.Topics;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.broker.send.SendTerms;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.message.HostAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users on a real shard: who they are, what they may do, and that nobody reads their secrets. */
class AccessControlTest {
    private static final AccountChange ADMIN = new AccountChange(Role.ADMIN, null, null, "admin-secret", null);
    private static final AccountChange APPLICATION = new AccountChange(
            null,
            null,
            null,
            "shop-secret",
            List.of(Grant.parse("topic:orders*=send,receive"), Grant.parse("group:billing=receive")));

    @TempDir
    private Path folder;

    private Shard shard;
    private Broker broker;
    private Management management;
    private Authentication authentication;

    @BeforeEach
    void open() throws IOException {
        CommittedReplies replies = new CommittedReplies();
        shard = Shard.open(
                ShardSettings.of(LogSettings.defaults(), Flush.ASYNC),
                DiskDirectory.open(folder),
                SystemEpochClock.INSTANCE,
                SystemNanoClock.INSTANCE,
                new HandingOver(replies));
        shard.start();
        broker = new Broker(shard, new Membership(SystemNanoClock.INSTANCE), replies, SystemEpochClock.INSTANCE);
        management = new Management(broker, new SendTerms(ShardFixture.HOST, "cluster", true), "broker");
        authentication = broker.authentication();
        authentication.configure(AccessMode.AUTO, new KeyInMemory(), new PlainHashing());
    }

    @AfterEach
    void close() {
        management.close();
        broker.close();
        shard.close();
    }

    @Test
    void everybodyMayDoEverythingUntilThereIsAUser() {
        assertThat(authentication.anonymous()).isSameAs(Principal.ANONYMOUS);
        assertThat(signed("nobody", "whatever")).isSameAs(Principal.ANONYMOUS);

        put("admin", ADMIN);

        assertThat(authentication.anonymous()).isSameAs(Principal.STRANGER);
        assertRefused(Refusal.UNAUTHENTICATED, () -> authentication.anonymous().toSend("orders"));
        assertRefused(Refusal.UNAUTHENTICATED, () -> signed("nobody", "whatever"));
    }

    @Test
    void aUserIsKnownByHisSecretAndMayDoWhatWasGranted() {
        put("admin", ADMIN);
        put("shop", APPLICATION);

        Principal shop = signed("shop", "shop-secret");
        assertThat(shop.name()).isEqualTo("shop");
        shop.toSend("orders");
        shop.toSend("orders-eu");
        shop.toReceive("orders", "billing");
        shop.toReceive("%RETRY%billing", "billing");
        shop.toReceive("orders", "TOOLS_CONSUMER");
        assertRefused(Refusal.NOT_PERMITTED, () -> shop.toReceive("payments", "TOOLS_CONSUMER"));
        assertRefused(Refusal.NOT_PERMITTED, () -> shop.toSend("payments"));
        assertRefused(Refusal.NOT_PERMITTED, () -> shop.toReceive("orders", "other"));
        assertRefused(Refusal.NOT_PERMITTED, () -> shop.toReceive("%RETRY%other", "billing"));
        assertRefused(Refusal.NOT_PERMITTED, () -> shop.toManageTopic("orders"));
        assertRefused(Refusal.UNAUTHENTICATED, () -> signed("shop", "admin-secret"));
        assertThat(authentication.login(ShardFixture.HOST, "shop", "shop-secret"))
                .isSameAs(shop);

        ask(desk -> desk.accounts().revoke("shop", Grant.Kind.TOPIC, "orders*"));
        assertRefused(Refusal.NOT_PERMITTED, () -> signed("shop", "shop-secret").toSend("orders"));
        put("shop", new AccountChange(null, false, null, null, null));
        assertRefused(Refusal.UNAUTHENTICATED, () -> signed("shop", "shop-secret"));
    }

    @Test
    void anAnonymousClientLosesItsRightsWithTheFirstUserButTheOwnerDoesNot() {
        Principal anonymous = authentication.anonymous();
        assertThat(broker.authorizer().mayDeliver(anonymous, "orders")).isTrue();

        put("admin", ADMIN);

        assertThat(broker.authorizer().mayDeliver(anonymous, "orders")).isFalse();
        assertThat(broker.authorizer().mayDeliver(Principal.OWNER, "orders")).isTrue();
    }

    @Test
    void aStoredIdentityRestoresItsUserWithTheCurrentRights() {
        put("admin", ADMIN);
        put("shop", APPLICATION);
        String identity = signed("shop", "shop-secret").identity();

        assertThat(broker.authorizer().restore(identity).mayReceiveAlone("orders"))
                .isTrue();
        assertThat(broker.authorizer().restore("shop").identity()).isEqualTo(identity);
        assertThat(broker.authorizer().restore("shop/1"))
                .as("an earlier user of that name")
                .isSameAs(Principal.STRANGER);
        assertThat(broker.authorizer().restore("")).isSameAs(Principal.STRANGER);

        put("shop", new AccountChange(null, false, null, null, null));
        assertThat(broker.authorizer().restore(identity)).isSameAs(Principal.STRANGER);
    }

    @Test
    void rolesDecideWhatTheDeskDoes() {
        put("admin", ADMIN);
        put("shop", APPLICATION);
        put("reader", new AccountChange(Role.READER, null, "reader-password", null, null));
        put("operator", new AccountChange(Role.OPERATOR, null, "operator-password", null, null));
        Principal shop = signed("shop", "shop-secret");
        Principal reader = authentication.login(ShardFixture.HOST, "reader", "reader-password");
        Principal operator = authentication.login(ShardFixture.HOST, "operator", "operator-password");

        var unusedTopic = as(operator, desk -> desk.topics().put("orders", change(), Topics.Mode.CREATE));
        TopicConfig seen = as(reader, desk -> desk.topics().config("orders"));
        assertThat(seen.name()).isEqualTo("orders");
        assertThat(seen).isEqualTo(as(shop, desk -> desk.topics().config("orders")));
        assertRefused(
                Refusal.NOT_PERMITTED,
                () -> as(reader, desk -> desk.topics().put("orders", change(), Topics.Mode.PUT)));
        assertRefused(
                Refusal.NOT_PERMITTED, () -> as(shop, desk -> desk.topics().configs()));
        assertRefused(
                Refusal.NOT_PERMITTED, () -> as(shop, desk -> desk.topics().remove("orders")));
        assertRefused(
                Refusal.NOT_PERMITTED,
                () -> as(reader, desk -> desk.keyValues().put(new SettingKey("tools", "key"), "value")));
        assertRefused(
                Refusal.NOT_PERMITTED,
                () -> as(operator, desk -> desk.accounts().list()));
        assertRefused(Refusal.UNAUTHENTICATED, () -> as(Principal.STRANGER, Desk::condition));
    }

    @Test
    void anAdministratorIsAlwaysLeft() {
        assertRefused(Refusal.ILLEGAL, () -> put("shop", APPLICATION));
        assertThat(authentication.isRequired()).isFalse();
        put("admin", ADMIN);
        assertRefused(Refusal.ILLEGAL, () -> ask(desk -> desk.accounts().delete("admin")));
        assertRefused(Refusal.ILLEGAL, () -> put("admin", new AccountChange(null, null, null, "", null)));
        put("second", ADMIN);
        assertThat(ask(desk -> desk.accounts().delete("admin")).name()).isEqualTo("admin");
    }

    @Test
    void tokensStandForUsersUntilTheyEnd() {
        put("admin", ADMIN);
        Accounts.NewToken token = ask(desk -> desk.accounts().createToken("admin", "backup", null));
        Accounts.NewToken ended = ask(desk -> desk.accounts().createToken("admin", "old", Instant.EPOCH));

        assertThat(authentication.byToken(ShardFixture.HOST, token.token()).name())
                .isEqualTo("admin");
        assertRefused(Refusal.UNAUTHENTICATED, () -> authentication.byToken(ShardFixture.HOST, ended.token()));
        ask(desk -> {
            desk.accounts().deleteToken(token.view().id());
            return true;
        });
        assertRefused(Refusal.UNAUTHENTICATED, () -> authentication.byToken(ShardFixture.HOST, token.token()));
    }

    @Test
    void secretsAreReadableNowhere() {
        put("admin", ADMIN);
        put("anna", new AccountChange(Role.READER, null, "annas-password", null, null));
        assertThat(broker.catalog().settings().values()).noneMatch(text -> text.contains("admin-secret"));
        assertThat(ADMIN.toString()).doesNotContain("admin-secret");
        assertRefused(Refusal.NOT_PERMITTED, () -> ask(desk -> desk.keyValues().in(SettingKey.ACCOUNTS)));
        assertThat(ask(desk -> desk.accounts().list()).toString()).doesNotContain("secret=");
    }

    private static Topics.Change change() {
        return new Topics.Change(1, null, null, null, null, null);
    }

    private void put(String name, AccountChange change) {
        var unused = ask(desk -> desk.accounts().put(name, change, Topics.Mode.PUT));
    }

    private <T> T ask(Function<Desk, T> request) {
        return management.askHere(request);
    }

    private <T> T as(Principal who, Function<Desk, T> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        management.ask(new Caller(shard, broker.replies(), who), request, new Answer<T>() {
            @Override
            public void done(T result) {
                answer.complete(result);
            }

            @Override
            public void refused(RefusedException why) {
                answer.completeExceptionally(why);
            }

            @Override
            public void unknown(String detail) {
                answer.completeExceptionally(new IllegalStateException(detail));
            }
        });
        return ShardAccess.await(answer);
    }

    private Principal signed(String name, String secret) {
        byte[] content = "what was signed".getBytes(StandardCharsets.UTF_8);
        try {
            Mac mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
            return authentication.signedBy(
                    ShardFixture.HOST, name, mac.doFinal(content), signed -> signed.update(content));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void assertRefused(Refusal refusal, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        why -> assertThat(why.refusal()).as(why.detail()).isEqualTo(refusal));
    }

    private record HandingOver(CommittedReplies replies) implements ShardListener {
        @Override
        public void batchAnswered() {
            replies.handOver();
        }
    }

    /** Who asks, and may do what it may. */
    private record Caller(Shard shard, LoopReplies replies, Principal principal, MemoryLimit.Share memory)
            implements Client {
        Caller(Shard shard, CommittedReplies committed, Principal principal) {
            this(
                    shard,
                    new LoopReplies(committed, Runnable::run, () -> {}),
                    principal,
                    new MemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE).newShare());
        }

        @Override
        public String id() {
            return principal.name();
        }

        @Override
        public HostAddress address() {
            return ShardFixture.HOST;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void later(long delayMs, Completion step) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean submit(Command command) {
            return shard.submit(command);
        }
    }

    private static final class KeyInMemory implements SecretKeys {
        private byte[] key = new byte[0];

        @Override
        public byte[] find() {
            return key;
        }

        @Override
        public byte[] make() {
            key = new byte[KEY_BYTES];
            return key;
        }
    }

    /** Stands in for the slow one of a server. */
    private static final class PlainHashing implements PasswordHashing {
        @Override
        public String hash(String password) {
            return Integer.toHexString(password.hashCode());
        }

        @Override
        public boolean matches(String password, String hash) {
            return hash(password).equals(hash);
        }
    }
}
