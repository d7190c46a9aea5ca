package io.ternmq.web.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.http.call.ProblemException;
import io.ternmq.jdbc.consume.DetachedLeases;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SignedLeasesTest {

    @Test
    void aLeaseOfAnEarlierVersionHasNoStoreTime() {
        assertThat(new SignedLeases("one").parse("YmlsbGluZyBvcmRlcnMgMSAyIDMgNCA1IDY.Q7kV_kLFxskavQYGIJ-FdQ"))
                .isEqualTo(new DetachedLeases.Id(
                        "billing", "orders", 1, 2, 3, 4, 5, 6, DetachedLeases.Id.STORED_MS_UNKNOWN, 0));
    }

    @Test
    void aLeaseIsReadBackUnlessItWasChangedOrSignedElsewhere() {
        Random random = new Random(33);
        SignedLeases leases = new SignedLeases("one");
        for (int i = 0; i < 1_000; i++) {
            var id = new DetachedLeases.Id(
                    "g%2E" + i,
                    "t|" + i,
                    random.nextInt(),
                    random.nextInt(),
                    random.nextLong(),
                    random.nextInt(),
                    random.nextLong(),
                    random.nextLong(),
                    random.nextLong(),
                    random.nextLong());
            String text = leases.format(id);
            StringBuilder changed = new StringBuilder(text);
            int at = random.nextInt(text.length());
            changed.setCharAt(at, (char) (text.charAt(at) ^ (1 + random.nextInt(255))));

            assertThat(leases.parse(text)).isEqualTo(id);
            for (String invalid :
                    List.of(changed.toString(), text.substring(0, at), new SignedLeases("other").format(id))) {
                assertThatThrownBy(() -> leases.parse(invalid)).isInstanceOf(ProblemException.class);
            }
        }
    }
}
