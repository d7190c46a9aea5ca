package io.ternmq.log.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("changes the default locale")
class FileNamesTest {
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
        assertThat(BlockSize.SMALL.fileName(3)).isEqualTo("blocks-16-0003");
    }
}
