package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Command;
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
    private AdminExecutor adminExecutor;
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
        adminExecutor = new AdminExecutor(broker, new ProduceOptions(ShardFixture.HOST, "cluster", true), "broker");
        authentication = broker.authentication();
        authentication.configure(AccessMode.AUTO, new KeyInMemory(), new PlainHashing());
    }

    @AfterEach
    void close() {
        adminExecutor.close();
        broker.close();
        shard.close();
    }

    @Test
    void everythingIsAllowedUntilAUserExists() {
        assertThat(authentication.anonymous()).isSameAs(Principal.ANONYMOUS);
        assertThat(signed("nobody", "whatever")).isSameAs(Principal.ANONYMOUS);

        put("admin", ADMIN);

        assertThat(authentication.anonymous()).isSameAs(Principal.UNAUTHENTICATED);
        assertRefused(
                ErrorCode.UNAUTHENTICATED, () -> authentication.anonymous().requireSend("orders"));
        assertRefused(ErrorCode.UNAUTHENTICATED, () -> signed("nobody", "whatever"));
    }

    @Test
    void userAuthenticatesWithItsSecretAndHasItsGrants() {
        put("admin", ADMIN);
        put("shop", APPLICATION);

        Principal shop = signed("shop", "shop-secret");
        assertThat(shop.name()).isEqualTo("shop");
        shop.requireSend("orders");
        shop.requireSend("orders-eu");
        shop.requireReceive("orders", "billing");
        shop.requireReceive("%RETRY%billing", "billing");
        shop.requireReceive("orders", "TOOLS_CONSUMER");
        assertRefused(ErrorCode.NOT_PERMITTED, () -> shop.requireReceive("payments", "TOOLS_CONSUMER"));
        assertRefused(ErrorCode.NOT_PERMITTED, () -> shop.requireSend("payments"));
        assertRefused(ErrorCode.NOT_PERMITTED, () -> shop.requireReceive("orders", "other"));
        assertRefused(ErrorCode.NOT_PERMITTED, () -> shop.requireReceive("%RETRY%other", "billing"));
        assertRefused(ErrorCode.NOT_PERMITTED, () -> shop.requireManageTopic("orders"));
        assertRefused(ErrorCode.UNAUTHENTICATED, () -> signed("shop", "admin-secret"));
        assertThat(authentication.login(ShardFixture.HOST, "shop", "shop-secret"))
                .isSameAs(shop);

        ask(adminService -> adminService.accounts().revoke("shop", new Grant.Resource(Grant.Kind.TOPIC, "orders*")));
        assertRefused(
                ErrorCode.NOT_PERMITTED, () -> signed("shop", "shop-secret").requireSend("orders"));
        put("shop", new AccountChange(null, false, null, null, null));
        assertRefused(ErrorCode.UNAUTHENTICATED, () -> signed("shop", "shop-secret"));
    }

    @Test
    void anAnonymousClientLosesItsRightsWithTheFirstUserButTheOwnerDoesNot() {
        Principal anonymous = authentication.anonymous();
        assertThat(broker.authorizer().current(anonymous).mayReceivePublished("orders", "orders", "id"))
                .isTrue();

        put("admin", ADMIN);

        assertThat(broker.authorizer().current(anonymous).mayReceivePublished("orders", "orders", "id"))
                .isFalse();
        assertThat(broker.authorizer().current(Principal.OWNER).mayReceivePublished("orders", "orders", "id"))
                .isTrue();
    }

    @Test
    void aStoredIdentityRestoresItsUserWithTheCurrentRights() {
        put("admin", ADMIN);
        put("shop", APPLICATION);
        String identity = signed("shop", "shop-secret").identity();

        assertThat(broker.authorizer().restore(identity).mayReceiveWithoutGroup("orders"))
                .isTrue();
        assertThat(broker.authorizer().restore("shop").identity()).isEqualTo(identity);
        assertThat(broker.authorizer().restore("shop/1"))
                .as("an earlier user of that name")
                .isSameAs(Principal.UNAUTHENTICATED);
        assertThat(broker.authorizer().restore("")).isSameAs(Principal.UNAUTHENTICATED);

        put("shop", new AccountChange(null, false, null, null, null));
        assertThat(broker.authorizer().restore(identity)).isSameAs(Principal.UNAUTHENTICATED);
    }

    @Test
    void rolesDecideWhichAdminOperationsAreAllowed() {
        put("admin", ADMIN);
        put("shop", APPLICATION);
        put("reader", new AccountChange(Role.READER, null, "reader-password", null, null));
        put("operator", new AccountChange(Role.OPERATOR, null, "operator-password", null, null));
        Principal shop = signed("shop", "shop-secret");
        Principal reader = authentication.login(ShardFixture.HOST, "reader", "reader-password");
        Principal operator = authentication.login(ShardFixture.HOST, "operator", "operator-password");

        var unusedTopic = as(operator, adminService -> adminService.topics().create("orders", change()));
        TopicConfig seen = as(reader, adminService -> adminService.topics().config("orders"));
        assertThat(seen.name()).isEqualTo("orders");
        assertThat(seen)
                .isEqualTo(as(shop, adminService -> adminService.topics().config("orders")));
        assertRefused(
                ErrorCode.NOT_PERMITTED,
                () -> as(reader, adminService -> adminService.topics().put("orders", change())));
        assertRefused(
                ErrorCode.NOT_PERMITTED,
                () -> as(shop, adminService -> adminService.topics().configs()));
        assertRefused(
                ErrorCode.NOT_PERMITTED,
                () -> as(shop, adminService -> adminService.topics().remove("orders")));
        assertRefused(
                ErrorCode.NOT_PERMITTED,
                () -> as(reader, adminService -> {
                    adminService.keyValues().put("tools", "key", "value");
                    return true;
                }));
        assertRefused(
                ErrorCode.NOT_PERMITTED,
                () -> as(operator, adminService -> adminService.accounts().list()));
        assertRefused(ErrorCode.UNAUTHENTICATED, () -> as(Principal.UNAUTHENTICATED, AdminService::serverStats));
    }

    @Test
    void anAdministratorIsAlwaysLeft() {
        assertRefused(ErrorCode.ILLEGAL, () -> put("shop", APPLICATION));
        assertThat(authentication.isRequired()).isFalse();
        put("admin", ADMIN);
        assertRefused(
                ErrorCode.ILLEGAL,
                () -> ask(adminService -> adminService.accounts().delete("admin")));
        assertRefused(ErrorCode.ILLEGAL, () -> put("admin", new AccountChange(null, null, null, "", null)));
        put("second", ADMIN);
        assertThat(ask(adminService -> adminService.accounts().delete("admin")).name())
                .isEqualTo("admin");
    }

    @Test
    void tokensStandForUsersUntilTheyEnd() {
        put("admin", ADMIN);
        AccountAdmin.NewToken token =
                ask(adminService -> adminService.accounts().createToken("admin", "backup", null));
        AccountAdmin.NewToken ended =
                ask(adminService -> adminService.accounts().createToken("admin", "old", Instant.EPOCH));

        assertThat(authentication.byToken(ShardFixture.HOST, token.token()).name())
                .isEqualTo("admin");
        assertRefused(ErrorCode.UNAUTHENTICATED, () -> authentication.byToken(ShardFixture.HOST, ended.token()));
        ask(adminService -> {
            adminService.accounts().deleteToken(token.view().id());
            return true;
        });
        assertRefused(ErrorCode.UNAUTHENTICATED, () -> authentication.byToken(ShardFixture.HOST, token.token()));
    }

    @Test
    void secretsAreReadableNowhere() {
        put("admin", ADMIN);
        put("anna", new AccountChange(Role.READER, null, "annas-password", null, null));
        broker.catalog()
                .table()
                .forEach((id, value) -> assertThat(value.describe()).doesNotContain("admin-secret"));
        assertThat(ADMIN.toString()).doesNotContain("admin-secret");
        assertRefused(
                ErrorCode.NOT_PERMITTED,
                () -> ask(adminService -> adminService.keyValues().list("TERN_ACCOUNT")));
        assertThat(ask(adminService -> adminService.accounts().list()).toString())
                .doesNotContain("secret=");
    }

    /** The broker parses these values when it starts, so a malformed one would keep it from starting. */
    @Test
    void theBrokersOwnStateCanBeNeitherReadNorChanged() {
        for (String namespace : List.of(
                "TERN_TIME",
                "TERN_SHARDS",
                "TERN_LANES",
                "TERN_QUEUE_LOCKS",
                "TERN_DLQ_REDRIVEN",
                "TERN_MESSAGE_REQUEST_MODE")) {
            assertRefused(
                    ErrorCode.NOT_PERMITTED,
                    () -> ask(adminService -> {
                        adminService.keyValues().put(namespace, "unseen", "1 x y");
                        return true;
                    }));
            assertRefused(
                    ErrorCode.NOT_PERMITTED,
                    () -> ask(adminService -> adminService.keyValues().remove(namespace, "unseen")));
            assertRefused(
                    ErrorCode.NOT_PERMITTED,
                    () -> ask(adminService -> adminService.keyValues().list(namespace)));
        }
    }

    private static TopicAdmin.Change change() {
        return new TopicAdmin.Change(1, null, null, null, null, null);
    }

    private void put(String name, AccountChange change) {
        var _ = ask(adminService -> adminService.accounts().put(name, change, AccountAdmin.Mode.PUT));
    }

    private <T> T ask(Function<AdminService, T> request) {
        return adminExecutor.callAs(Principal.OWNER, request);
    }

    private <T> T as(Principal who, Function<AdminService, T> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        adminExecutor.submit(new Caller(shard, broker.replies(), who), request, new Callback<T>() {
            @Override
            public void onSuccess(T result) {
                answer.complete(result);
            }

            @Override
            public void onRejected(RejectedException why) {
                answer.completeExceptionally(why);
            }

            @Override
            public void onUnknown(String detail) {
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

    private static void assertRefused(ErrorCode errorCode, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        why -> assertThat(why.errorCode()).as(why.detail()).isEqualTo(errorCode));
    }

    private record HandingOver(CommittedReplies replies) implements ShardListener {
        @Override
        public void batchCompleted() {
            replies.flush();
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
        public byte[] create() {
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
