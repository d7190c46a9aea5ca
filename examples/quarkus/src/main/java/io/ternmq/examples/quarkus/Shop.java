package io.ternmq.examples.quarkus;

import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import io.ternmq.TernMQ;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** Places the orders that its arguments name, and ships orders until it is stopped. */
@QuarkusMain
public class Shop implements QuarkusApplication {

    private final TernMQ mq;
    private final DataSource pool;
    private final Orders orders;

    Shop(TernMQ mq, DataSource pool, Orders orders) {
        this.mq = mq;
        this.pool = pool;
        this.orders = orders;
    }

    @Override
    public int run(String... ids) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS placed (id varchar(10))");
            statement.execute("CREATE TABLE IF NOT EXISTS shipment (id varchar(100))");
        }
        mq.consumer("shipping")
                .on("orders", order -> {
                    orders.ship(order);
                    System.out.println("shipped " + order.text());
                })
                .start();
        for (String id : ids) {
            try {
                orders.place(id);
            } catch (SQLException e) {
                System.out.println("not placed " + id + ": " + e.getMessage());
            }
        }
        Quarkus.waitForExit();
        return 0;
    }
}
