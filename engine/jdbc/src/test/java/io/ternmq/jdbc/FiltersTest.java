package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Processes of an earlier version skip what they do not want, so the others must have the same filter. */
class FiltersTest {

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void anotherFilterIsRejectedOnlyBesideAProcessOfAnEarlierVersion(DatabaseKind kind) throws SQLException {
        String url = DatabaseServer.shared(kind).url();
        try (TernMQ one = TernMQ.at(url).set("prefix", "filter_").open();
                TernMQ two = TernMQ.at(url).set("prefix", "filter_").open()) {
            consume(one, Filter.tags("paid", "=,refunded é"));
            DatabaseServer.shared(kind)
                    .execute("INSERT INTO filter_process (id, until, members) SELECT 'earlier', until + 600000,"
                            + " replace(members, 'orders=ACTIVE,', '') FROM filter_process WHERE members <> ''");
            assertThatThrownBy(() -> consume(two, Filter.tags("paid")))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("orders")
                    .hasMessageContaining("billing")
                    .hasMessageContaining("=,refunded é || paid");
            consume(two, Filter.tags("=,refunded é", "paid")).close();
            DatabaseServer.shared(kind).execute("DELETE FROM filter_process WHERE id = 'earlier'");
            consume(two, Filter.sql("amount > 5")).close();
        }
    }

    private static Subscription consume(TernMQ mq, Filter filter) {
        return mq.consumer("billing").on("orders", filter, order -> {}).start();
    }
}
