package io.ternmq.examples.orders;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The shop of {@code docs/learn/tutorial.md}. It accepts orders over HTTP, and the worker example packs them. */
@SpringBootApplication
@RestController
public class Orders {

    private final OrderService service;
    private final Warehouse warehouse;

    Orders(OrderService service, Warehouse warehouse) {
        this.service = service;
        this.warehouse = warehouse;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Orders.class, arguments);
    }

    @PostMapping("/orders")
    String place(@RequestBody Order order) {
        service.place(order);
        return "placed order " + order.id() + "\n";
    }

    @GetMapping("/orders/{id}")
    ResponseEntity<String> state(@PathVariable("id") String id) {
        return ResponseEntity.of(service.state(id).stream().findFirst());
    }

    @PostMapping("/stock")
    String restock(@RequestParam("books") int books) {
        warehouse.restock(books);
        return stock();
    }

    @GetMapping("/stock")
    String stock() {
        return warehouse.stock() + " books in stock\n";
    }
}
