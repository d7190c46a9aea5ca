package io.ternmq.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.jta.JtaTransactionManager;

/**
 * Notifies templates and queues when a transaction begins. The starter and {@code @EnableTernMQ} attach the tracker to
 * every transaction manager bean; for any other manager, call {@code manager.addListener(new TransactionTracker())}.
 *
 * <p>The tracker matters when a new transaction begins inside a completion callback of a finished transaction. Without
 * the tracker the two cannot be told apart, so a send in {@link TransactionMode#JOINED} throws.
 * Thread-safe.
 */
public final class TransactionTracker implements BeanPostProcessor, TransactionExecutionListener {

    private final boolean bindsResourcesAtBegin;

    /** Creates a tracker for JDBC, JPA and other local transaction managers. */
    public TransactionTracker() {
        this(true);
    }

    private TransactionTracker(boolean bindsResourcesAtBegin) {
        this.bindsResourcesAtBegin = bindsResourcesAtBegin;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
        if (bean instanceof PlatformTransactionManager && bean instanceof ConfigurableTransactionManager manager) {
            manager.addListener(new TransactionTracker(!(bean instanceof JtaTransactionManager)));
        }
        return bean;
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
        if (beginFailure == null && transaction.isNewTransaction() && !transaction.isNested()) {
            TransactionScope.begin(bindsResourcesAtBegin);
        }
    }
}
