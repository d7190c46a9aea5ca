package io.ternmq.broker.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.AccountChange;
import io.ternmq.admin.Acl;
import io.ternmq.admin.AclOperation;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.broker.legacy.AccountText;
import io.ternmq.protocol.access.AccessRules;
import io.ternmq.protocol.access.IdentityProvider;
import io.ternmq.protocol.access.Issuer;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AclMappingTest {
    private static Account account(String... grants) {
        return new Account(
                "ann",
                Role.APPLICATION,
                true,
                null,
                null,
                Stream.of(grants).map(Grant::parse).toList(),
                1,
                0,
                null);
    }

    private static Account allowed(Account account, String resource, AclOperation... operations) {
        return AclMapping.changed(account, new Acl(Grant.Resource.parse(resource), Set.of(operations)), true);
    }

    private static Principal principal(Account account) {
        return new Principal(account.name(), 1, account.role(), account.rules(), AccessRules.NONE);
    }

    @Test
    void writeCreatesNoTopicWithoutCreateButAPlainGrantDoes() {
        Account writer = allowed(account("topic:*=receive", "topic:plain=send"), "topic:a*", AclOperation.WRITE);
        Principal user = principal(allowed(writer, "topic:ab", AclOperation.CREATE));

        assertThat(Stream.of("a", "ab", "plain", "other").filter(user::mayAutoCreateInKafka))
                .containsExactly("ab", "plain");
    }

    @Test
    void aTransactionalIdNeedsItsOwnSendRight() {
        Account account = account("topic:*=send", "transaction:pay.*=send");
        Principal user = principal(allowed(account, "transaction:seen", AclOperation.DESCRIBE));
        List<String> ids = List.of("pay.1", "pay%2E1", "pay", "seen");

        assertThat(ids.stream().filter(user::mayUseTransactionalId)).containsExactly("pay.1");
        assertThat(ids.stream().filter(user::mayViewTransactionalId)).containsExactly("pay.1", "seen");
    }

    private static Account denied(Account account, String resource, AclOperation operation) {
        return AclMapping.changedDenials(account, new Acl(Grant.Resource.parse(resource), Set.of(operation)), true);
    }

    @Test
    void aDeniedTopicStaysClosedInRetriesDeadLettersAndReplies() {
        Principal user =
                principal(denied(account("topic:*=receive", "group:*=receive"), "topic:pay*", AclOperation.READ));

        assertThat(user.mayReadMessage("%DLQ%g", Map.of("RETRY_TOPIC", "orders")::get))
                .isTrue();
        assertThat(user.mayReadMessage("%DLQ%g", Map.of("RETRY_TOPIC", "payroll")::get))
                .isFalse();
        assertThat(user.mayReadMessage("%DLQ%g", unknownOrigin -> null)).isFalse();
        assertThat(user.isGuestOf("g")).isTrue();
        assertThat(user.maySend("%RETRY%g")).isFalse();
        assertThat(user.mayReplyTo(principal(account("topic:orders=send")))).isTrue();
        assertThat(user.mayReplyTo(principal(account("topic:payroll=send")))).isFalse();
    }

    @Test
    void denyingOnePartOfManageLeavesCreateAndDeleteUnlessTheyAreDenied() {
        Account all = account("topic:*=manage", "group:*=view");
        Principal user = principal(denied(
                denied(denied(all, "topic:kept", AclOperation.DELETE), "topic:fixed", AclOperation.ALTER),
                "topic:hidden",
                AclOperation.DESCRIBE));
        List<String> topics = List.of("free", "kept", "fixed", "hidden");

        assertThat(topics.stream().filter(user::mayManageTopic)).containsExactly("free");
        assertThat(topics.stream().filter(user::mayDeleteTopic)).containsExactly("free", "fixed");
        assertThat(topics.stream().filter(user::mayCreateTopic)).containsExactly("free", "kept", "fixed");
        assertThat(topics.stream().filter(user::mayViewTopic)).containsExactly("free", "kept", "fixed");
        assertThat(principal(all).mayMonitor()).isTrue();
        assertThat(user.mayMonitor()).isFalse();
    }

    @Test
    void theRulesForEveryUserReachProviderUsersButAdmitNobody() {
        var edit = new TableEdit(new StateTable(), 1);
        edit.put(Authentication.HAS_USERS, true);
        var authentication = new Authentication(edit::table, edit::nowMs);
        AccountRecords records = authentication.records();
        records.grant(edit, "*", List.of(Grant.parse("topic:*=send")));
        records.changeDenial(
                edit, "oidc:auth0|7", new Acl(Grant.Resource.parse("topic:a"), Set.of(AclOperation.WRITE)), true);
        Principal login = authentication.byClaims(new IdentityProvider.Claims(Issuer.MAIN, "auth0|7", List.of(), 2));
        records.changeDenial(edit, "*", new Acl(Grant.Resource.parse("topic:b"), Set.of(AclOperation.ALL)), true);

        assertThat(Stream.of("a", "b", "c").filter(authentication.current(login)::maySend))
                .containsExactly("c");
        assertThat(authentication.currentPrincipal("*").isAuthenticated()).isFalse();
        assertThatThrownBy(
                        () -> authentication.byClaims(new IdentityProvider.Claims(Issuer.MAIN, "other", List.of(), 2)))
                .hasMessageContaining("has no rights");
        assertThatThrownBy(() -> records.put(
                        edit, records.prepare("*", new AccountChange(Role.READER, null, null, null, null)), true, true))
                .hasMessageContaining("only grants and DENY rules");
    }

    @Test
    void aDenyRuleForABareSubjectAppliesToItsTokenButAGrantDoesNot() {
        var edit = new TableEdit(new StateTable(), 1);
        edit.put(Authentication.HAS_USERS, true);
        var authentication = new Authentication(edit::table, edit::nowMs);
        AccountRecords records = authentication.records();
        edit.put(AccountRecords.USERS.key("oidc:shop"), Account.empty("oidc:shop", 1));
        records.grant(edit, "oidc:shop", List.of(Grant.parse("topic:a=send"), Grant.parse("topic:b=send")));
        Principal login = authentication.byClaims(new IdentityProvider.Claims(Issuer.MAIN, "shop", List.of(), 2));

        records.changeDenial(edit, "shop", new Acl(Grant.Resource.parse("topic:a"), Set.of(AclOperation.WRITE)), true);
        records.grant(edit, "shop", List.of(Grant.parse("topic:c=send")));

        assertThat(Stream.of("a", "b", "c").filter(authentication.current(login)::maySend))
                .containsExactly("b");
    }

    @Test
    void aSignInThroughTheProviderLosesItsRightsWhenItsSessionEnds() {
        var edit = new TableEdit(new StateTable(), 5);
        edit.put(Authentication.HAS_USERS, true);
        edit.put(AccountRecords.USERS.key("oidc:ada"), Account.empty("oidc:ada", 1));
        var authentication = new Authentication(edit::table, edit::nowMs);
        Principal ada = authentication.providerUser(Principal.providerIdentity(Issuer.MAIN, "ada", List.of()));
        String digest = Secrets.digest(authentication.credentialFingerprint("oidc:ada"));

        assertThat(Stream.of(5, 6).map(endMs -> ada.withSession(new Principal.SessionLogin(digest, endMs))))
                .map(login -> authentication.current(login).isAuthenticated())
                .containsExactly(false, true);
    }

    private record TableEdit(StateTable table, long nowMs) implements SettingStore.Edit {
        @Override
        public <V> void put(StateKey<V> key, V value) {
            table.apply(key.id(), key.type().encode(value));
        }

        @Override
        public void delete(StateKey<?> key) {
            table.apply(key.id(), null);
        }
    }

    @Test
    void aDatabaseKeepsNewGrantsOutOfTheFieldsThatOlderServersParse() {
        Account account = account("topic:a=view", "topic:b=create", "transaction:50%25%20off=send");
        String text = new AccountText().format(account);

        assertThat(text).doesNotContain("grants", "mqtt");
        assertThat(new AccountText().parse(List.of("ann"), text)).isEqualTo(account);
    }
}
