package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ternmq.TernMQ;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatabaseAddressTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:mariadb:/127.0.0.1/shop?password=hunter2",
                "jdbc:mariadb://ada:hunter2@127.0.0.1/shop",
                "jdbc:mysql://127.0.0.1:1;password=hunter2"
            })
    void theErrorAboutAMalformedUrlHidesItsPassword(String url) {
        StringWriter trace = new StringWriter();
        catchThrowable(() -> TernMQ.open(url).close()).printStackTrace(new PrintWriter(trace));

        assertThat(trace.toString()).contains("***").doesNotContain("hunter2");
    }
}
