package io.ternmq.broker.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.Role;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.state.StateTable;
import java.security.GeneralSecurityException;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerifiedPasswordsTest implements PasswordHashing {
    private static final byte[] KEY = new byte[SecretKeys.KEY_BYTES];

    private final StateTable table = new StateTable();
    private final VerifiedPasswords leader = new VerifiedPasswords(() -> table);
    private final VerifiedPasswords follower = new VerifiedPasswords(() -> table);
    private int hashCount;

    @Test
    void anotherNodeRepeatsOnlyTheHashesOfWrongPasswords() throws Exception {
        assertThat(leader.matches("right", store("right"), this)).isTrue();
        assertThat(follower.summary()).isNotEqualTo(leader.summary());

        follower.merge(leader.export(KEY), KEY);

        assertThat(follower.summary()).isEqualTo(leader.summary());
        assertThat(follower.matches("right", hash("right"), this)).isTrue();
        assertThat(hashCount).isOne();
        assertThat(follower.matches("wrong", hash("right"), this)).isFalse();
        assertThat(hashCount).isEqualTo(2);
    }

    @Test
    void aPasswordThatWasJustSetTakesNoSecondHash() {
        String hash = leader.remembering(this).hash("right");

        assertThat(leader.matches("right", hash, this)).isTrue();
        assertThat(hashCount).isZero();
        assertThat(leader.matches("wrong", hash, this)).isFalse();
    }

    @Test
    void aLateExportBringsBackNoOldPassword() throws Exception {
        assertThat(leader.matches("old", store("old"), this)).isTrue();
        String changed = store("new");

        follower.merge(leader.export(KEY), KEY);

        assertThat(follower.matches("old", changed, this)).isFalse();
        assertThat(follower.summary()).isZero();
    }

    @Test
    void anExportNeedsTheSameKey() {
        assertThatThrownBy(() -> follower.merge(leader.export(Secrets.sha256("another")), KEY))
                .isInstanceOf(GeneralSecurityException.class);
    }

    private String store(String password) {
        var account = new Account("device", Role.APPLICATION, true, hash(password), null, List.of(), 1, 0, null);
        table.apply(AccountRecords.USERS.key("device").id(), AccountRecords.USERS.encode(account));
        return hash(password);
    }

    @Override
    public String hash(String password) {
        return "hash of " + password;
    }

    @Override
    public boolean matches(String password, String hash) {
        hashCount++;
        return hash(password).equals(hash);
    }
}
