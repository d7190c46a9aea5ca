package io.ternmq.examples.orders;

import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernRetry;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Takes each order's books from the stock, once. */
@Service
public class Warehouse {

    private final TernMQ mq;
    private final DataSource dataSource;
    private final JdbcTemplate database;

    Warehouse(TernMQ mq, DataSource dataSource, JdbcTemplate database) {
        this.mq = mq;
        this.dataSource = dataSource;
        this.database = database;
    }

    @Transactional
    @TernListener(topics = "orders", group = "warehouse", retry = @TernRetry(attempts = "3", delay = "1s"))
    public void reserve(Order order, ReceivedMessage message) {
        if (!mq.once(message, dataSource)) {
            return;
        }
        String take = "UPDATE book_stock SET books = books - ? WHERE books >= ?";
        if (database.update(take, order.books(), order.books()) == 0) {
            throw new IllegalStateException("too few books for order " + order.id());
        }
    }

    public void restock(int books) {
        database.update("UPDATE book_stock SET books = books + ?", books);
    }

    public int stock() {
        return database.queryForList("SELECT books FROM book_stock", Integer.class).get(0);
    }
}
