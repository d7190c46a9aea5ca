package io.ternmq.spring;

import java.util.Iterator;
import java.util.Set;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Finds out from the call stack whether the thread is in an after-commit or after-completion callback. In such a
 * callback Spring still reports the finished transaction as active, and no API reveals that it has finished. Used only
 * when {@link TransactionTracker} has not seen the current transaction begin.
 */
final class CompletionCallbacks {

    private static final Set<String> CALLBACKS = Set.of("invokeAfterCommit", "invokeAfterCompletion");
    private static final Set<String> DEMARCATIONS =
            Set.of(TransactionTemplate.class.getName(), TransactionAspectSupport.class.getName());

    enum Position {
        OUTSIDE,
        INSIDE,
        /**
         * A completion callback has called a transactional method. That method either runs in a new transaction, or has
         * joined the finished one, which will not commit again.
         */
        INSIDE_TRANSACTIONAL_METHOD
    }

    private CompletionCallbacks() {}

    static Position position() {
        return StackWalker.getInstance().walk(frames -> position(frames.iterator()));
    }

    private static Position position(Iterator<StackWalker.StackFrame> innermostFirst) {
        boolean isDemarcated = false;
        while (innermostFirst.hasNext()) {
            StackWalker.StackFrame frame = innermostFirst.next();
            if (frame.getClassName().equals(TransactionSynchronizationUtils.class.getName())
                    && CALLBACKS.contains(frame.getMethodName())) {
                return isDemarcated ? Position.INSIDE_TRANSACTIONAL_METHOD : Position.INSIDE;
            }
            isDemarcated |= DEMARCATIONS.contains(frame.getClassName());
        }
        return Position.OUTSIDE;
    }
}
