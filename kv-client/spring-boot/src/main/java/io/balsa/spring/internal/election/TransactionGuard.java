package io.balsa.spring.internal.election;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Rolls back the transactions of an interrupted run. Spring would commit them if the method throws a checked exception,
 * such as {@link InterruptedException}, or returns early. Listening to the transaction managers also covers the beans
 * that the method calls, and {@code TransactionTemplate}.
 */
public final class TransactionGuard implements BeanPostProcessor {
    private final TransactionExecutionListener listener = new Listener();

    /** Runs after initialization, because Spring Boot sets the manager's listeners when it creates the bean. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (bean instanceof PlatformTransactionManager && bean instanceof ConfigurableTransactionManager manager) {
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            listeners.add(listener);
            manager.setTransactionExecutionListeners(listeners);
        }
        return bean;
    }

    private static final class Listener implements TransactionExecutionListener {
        /** Transactions that began after the run had handled its interrupt, for example to save its progress. */
        private final Set<TransactionExecution> cleanups =
                Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (Term.currentRun().filter(Term.Run::hasHandledInterrupt).isPresent()) {
                cleanups.add(transaction);
            }
        }

        /** An exception from this callback makes the manager roll back. */
        @Override
        public void beforeCommit(TransactionExecution transaction) {
            Term.currentRun().ifPresent(run -> {
                if (!cleanups.remove(transaction)) {
                    run.throwIfInterrupted(null);
                }
            });
        }
    }
}
