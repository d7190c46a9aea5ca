package io.ternmq.examples.orders;

import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernTemplate;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Stores orders. An order and its message are written in one transaction, so neither exists without the other. */
@Service
public class OrderService {

    private final JdbcTemplate database;
    private final TernTemplate messages;

    OrderService(JdbcTemplate database, TernTemplate messages) {
        this.database = database;
        this.messages = messages;
    }

    @Transactional
    public void place(Order order) {
        database.update("INSERT INTO book_order VALUES (?, ?, 'placed')", order.id(), order.books());
        messages.sendOrdered("orders", order.id(), order);
    }

    @TernListener(topics = "parcels")
    void packed(String orderId) {
        database.update("UPDATE book_order SET state = 'packed' WHERE id = ?", orderId);
    }

    List<String> state(String orderId) {
        return database.queryForList("SELECT state FROM book_order WHERE id = ?", String.class, orderId);
    }
}
