package io.ternmq.log.key;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("changes the default locale")
class KeyFileNamesTest {
    private final Locale before = Locale.getDefault();

    @BeforeEach
    void useLocaleWithOtherDigits() {
        Locale.setDefault(Locale.forLanguageTag("fa-IR"));
    }

    @AfterEach
    void restoreLocale() {
        Locale.setDefault(before);
    }

    /** Otherwise, a directory would lose its index on a machine with another locale. */
    @Test
    void areTheSameInEveryLocale() {
        assertThat(new KeyRunSpan(0, 1, 5, 17, -1, 0, 0, 0, 0).fileName())
                .isEqualTo("keys-00000000000000000005-00000000000000000017");
    }
}
