package io.ternmq.examples.orders;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/**
 * Accepts orders over HTTP. The worker example packs them.
 * <pre>
 * curl localhost:8090/orders -H 'Content-Type: application/json' -d '{"id": "42", "books": 2}'
 * curl localhost:8090/orders/42
 * </pre>
 */
@SpringBootApplication
@RestController
public class Orders {

    private final OrderService service;

    Orders(OrderService service) {
        this.service = service;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Orders.class, arguments);
    }

    @PostMapping("/orders")
    void place(@RequestBody Order order) {
        service.place(order);
    }

    @GetMapping("/orders/{id}")
    ResponseEntity<String> state(@PathVariable("id") String id) {
        return ResponseEntity.of(service.state(id).stream().findFirst());
    }
}
