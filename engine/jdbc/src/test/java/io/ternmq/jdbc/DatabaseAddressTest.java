package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ternmq.TernMQ;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jdbc:postgresql://127.0.0.1?password=hunter2",
                "jdbc:postgresql://127.0.0.1/shop/?password=hunter2",
                "jdbc:postgresql://ada:hunter2@127.0.0.1/shop",
                "jdbc:postgresql://127.0.0.1:1;password=hunter2/shop",
                "jdbc:postgresql://127.0.0.1:99999/shop?password=hunter2",
                "jdbc:postgresql://127.0.0.1/shop?password=hunter2%"
            })
    void aMalformedPostgresUrlIsReportedAndItsPasswordIsNotLogged(String url) {
        Logger logger = Logger.getLogger("org.postgresql");
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        StreamHandler handler = new StreamHandler(logged, new SimpleFormatter());
        logger.addHandler(handler);
        Throwable failure = catchThrowable(() -> TernMQ.open(url).close());
        logger.removeHandler(handler);
        handler.close();

        assertThat(logged.toString(StandardCharsets.UTF_8)).doesNotContain("hunter2");
        assertThat(failure)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("jdbc:postgresql://HOST:PORT/DATABASE")
                .hasMessageNotContaining("hunter2")
                .hasNoCause();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "shop", "//", "///", "//db/", "//a:1,[::1]:2,[::1],b/shop?password=a/b:c@d%25"})
    void everyFormOfUrlThatPostgresDriverAcceptsIsAccepted(String rest) throws SQLException {
        String url = PostgresUrl.SCHEME + rest;
        assertThat(DriverManager.getDriver(url)).isNotNull();
        PostgresUrl.check(url);
    }
}
