package io.ternmq.log.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FileNamesTest {
    private final Locale before = Locale.getDefault();

    @BeforeEach
    void goWhereDigitsAreOthers() {
        Locale.setDefault(Locale.forLanguageTag("fa-IR"));
    }

    @AfterEach
    void comeBack() {
        Locale.setDefault(before);
    }

    /** Or a folder that moves to a computer with another language would have none of its indexes. */
    @Test
    void areTheSameInEveryLanguage() {
        assertThat(BlockSize.SMALL.fileName(3)).isEqualTo("blocks-16-0003");
        assertThat(new KeyRunSpan(0, 1, 5, 17, -1, 0, 0, 0, 0).fileName())
                .isEqualTo("keys-00000000000000000005-00000000000000000017");
    }
}
