package io.ternmq.bench.load;

import com.zaxxer.hikari.HikariDataSource;
import javax.sql.DataSource;

/** The connections that every queue in a database gets, for its senders and handlers together. */
final class DatabasePool {
    private static final int SIZE = 20;

    private DatabasePool() {}

    static DataSource open(String url) {
        var pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(SIZE);
        return pool;
    }
}
