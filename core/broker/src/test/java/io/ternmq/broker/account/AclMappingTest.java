package io.ternmq.broker.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.Acl;
import io.ternmq.admin.AclOperation;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.broker.legacy.AccountText;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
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
        return new Principal(account.name(), 1, account.role(), account.grants(), account.acls());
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

    @Test
    void nothingThatLevel2LacksIsStoredBeforeFinalizing() {
        var edit = new EditAtLevel2(new StateTable(), 1);
        edit.put(AccountRecords.USERS.key("ann"), account());
        AccountRecords records = new Authentication(edit::table, edit::nowMs).records();
        List<ThrowingCallable> changes = List.of(
                () -> records.grant(edit, "ann", List.of(Grant.parse("transaction:a=send"))),
                () -> records.grant(edit, "ann", List.of(Grant.parse("topic:a=create"))),
                () -> records.grant(edit, "ann", List.of(Grant.parse("group:a=view"))),
                () -> records.changeAcl(edit, "ann", new Acl(null, Set.of(AclOperation.IDEMPOTENT_WRITE)), true),
                () -> records.changeScram(edit, "ann", List.of(), List.of(256)));

        assertThat(changes).allSatisfy(change -> assertThatThrownBy(change).hasMessageContaining("feature level 3"));
    }

    private record EditAtLevel2(StateTable table, long nowMs) implements SettingStore.Edit {
        @Override
        public FeatureLevel featureLevel() {
            return FeatureLevel.V0_1;
        }

        @Override
        public <V> void put(StateKey<V> key, V value) {
            table.apply(key.id(), key.type().encode(value, featureLevel()));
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
