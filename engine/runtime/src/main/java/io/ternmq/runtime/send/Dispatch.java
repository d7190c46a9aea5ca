package io.ternmq.runtime.send;

import io.ternmq.Partition;
import java.util.concurrent.CompletableFuture;

/**
 * The send operation to run on the selected partition.
 *
 * @param <T> the result type
 */
@FunctionalInterface
public interface Dispatch<T> {

    CompletableFuture<T> to(Partition partition);
}
