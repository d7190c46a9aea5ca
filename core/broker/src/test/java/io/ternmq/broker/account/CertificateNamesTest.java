package io.ternmq.broker.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.Role;
import io.ternmq.protocol.access.Principal;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateNamesTest {
    private static final X500Principal SUBJECT = new X500Principal("CN=Shop/eu, OU=Sales, O=Acme");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DEFAULT                                                | CN=Shop/eu,OU=Sales,O=Acme
            RULE:^CN=(.*?),.*$/$1/                                 | Shop/eu
            RULE:^CN=(.*?)\\/.*,OU=(.*?),.*$/$1@$2/L               | shop@sales
            RULE:^CN=x$/x/ , RULE:^.*O=(\\w{1,9})$/$1\\/a,b/U      | ACME/A,B
            RULE:^CN=x$/x/,DEFAULT,                                | CN=Shop/eu,OU=Sales,O=Acme
            RULE:^.*O=(.*)$/$1$2/                                  | Acme$2
            """)
    void theFirstMatchingRuleNamesTheUser(String rules, String user) throws InvalidNameException {
        assertThat(CertificateNames.parse(rules).userOf(SUBJECT, name -> false)).isEqualTo(user);
    }

    @Test
    void aSubjectThatNoRuleMatchesHasNoUser() {
        assertThatThrownBy(() -> CertificateNames.parse("RULE:CN=Shop/a/").userOf(SUBJECT, name -> true))
                .hasMessageContaining("tls.principal-mapping-rules");
    }

    @Test
    void withoutRulesTheDistinguishedNameWinsOverTheCommonName() throws InvalidNameException {
        CertificateNames names = CertificateNames.parse("");

        assertThat(names.userOf(SUBJECT, name -> true)).isEqualTo(SUBJECT.getName());
        assertThat(names.userOf(SUBJECT, Set.of("Shop/eu")::contains)).isEqualTo("Shop/eu");
    }

    @Test
    void aSlashInADistinguishedNameDoesNotChangeWhoseIdentityItIs() {
        for (String name : List.of("CN=a/oidc/admins", "CN=a%2Fb/-1")) {
            String identity = new Principal(name, 1, Role.APPLICATION, List.of()).identity();

            assertThat(Principal.nameOf(identity)).isEqualTo(name);
            assertThat(List.of(name, identity)).noneMatch(Principal::isProviderIdentity);
            assertThat(UnlistedUsers.isUnlisted(identity)).isFalse();
        }
    }

    @Test
    void anyRulesAreRejectedAtOnceOrNeverFailOnACertificate() {
        List<String> parts =
                List.of("RULE:", "RULE:.*/", "RULE:(.*)/", "DEFAULT", "/", "/", ",", "\\", "$", "1", "(", "L", "{");
        var random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            String text = random.ints(random.nextInt(7), 0, parts.size())
                    .mapToObj(parts::get)
                    .collect(Collectors.joining());
            CertificateNames names;
            try {
                names = CertificateNames.parse(text);
            } catch (IllegalArgumentException rejected) {
                assertThat(rejected).hasMessageContaining("(expected: ");
                continue;
            }
            try {
                assertThat(names.userOf(SUBJECT, name -> false)).isNotNull();
            } catch (InvalidNameException unmatched) {
                assertThat(unmatched).hasMessageContaining("(expected: ");
            }
        }
    }
}
