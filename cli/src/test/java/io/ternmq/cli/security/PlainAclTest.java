package io.ternmq.cli.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlainAclTest {
    private static final String ACCOUNTS = """
        globalWhiteRemoteAddresses:
          - 10.0.0.*
        accounts:
          - accessKey: orders-service
            secretKey: 00123456
            whiteRemoteAddress:
            admin: false
            defaultTopicPerm: DENY
            defaultGroupPerm: DENY
            topicPerms:
              - secrets=DENY
              - orders=PUB|SUB
              - payments=PUB
            groupPerms:
              - billing=SUB
          - accessKey: operations
            secretKey: yes-1e5
            admin: true
        """;

    @TempDir
    private Path folder;

    private PlainAcl read(String text) throws IOException {
        return PlainAcl.read(Files.writeString(folder.resolve("plain_acl.yml"), text));
    }

    @Test
    void accountsBecomeUsersAdministratorsFirstWithSecretsAsTheyAreWritten() throws IOException {
        PlainAcl read = read(ACCOUNTS);
        List<Grant> grants = Stream.of("topic:orders=send,receive", "topic:payments=send", "group:billing=receive")
                .map(Grant::parse)
                .toList();
        assertThat(read.users())
                .containsExactly(
                        new PlainAcl.User("operations", Role.ADMIN, "yes-1e5", List.of(), true, Set.of()),
                        new PlainAcl.User(
                                "orders-service",
                                Role.APPLICATION,
                                "00123456",
                                grants,
                                true,
                                Set.of(Grant.Kind.TOPIC, Grant.Kind.GROUP)));
        assertThat(read.warnings()).hasSize(1).first().asString().contains("globalWhiteRemoteAddresses");
        assertThat(read.users().toString()).doesNotContain("00123456");
    }

    @Test
    void unsupportedRuleStopsTheImportAndNamesItsLine() {
        String wide = ACCOUNTS.replace("defaultTopicPerm: DENY", "defaultTopicPerm: PUB");
        assertThatThrownBy(() -> read(wide))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("line 11: topicPerms: secrets=DENY, less than defaultTopicPerm");
        for (Map.Entry<String, String> mistake : List.of(
                Map.entry(ACCOUNTS.replace("PUB|SUB", "PUBLISH"), "permission: PUBLISH"),
                Map.entry(ACCOUNTS.replace("    secretKey: 00123456\n", ""), "without accessKey or secretKey"),
                Map.entry(ACCOUNTS.replace("operations", "orders-service"), "for the second time"),
                Map.entry("accounts: [", "expected: YAML"),
                Map.entry(ACCOUNTS.replace("    admin: true", "\tadmin: true"), "line 18: found character"),
                Map.entry("", "no accounts"))) {
            assertThatThrownBy(() -> read(mistake.getKey()))
                    .isInstanceOf(UsageException.class)
                    .hasMessageContaining(mistake.getValue());
        }
    }

    @Test
    void aSinglePermissionNeedsNoList() throws IOException {
        String single = ACCOUNTS.replaceFirst("groupPerms:\\s+- ", "groupPerms: ");

        assertThat(single).isNotEqualTo(ACCOUNTS);
        assertThat(read(single).users()).isEqualTo(read(ACCOUNTS).users());
    }
}
