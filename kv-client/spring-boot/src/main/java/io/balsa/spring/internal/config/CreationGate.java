package io.balsa.spring.internal.config;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.Scope;

/**
 * Delays a change of the environment while any thread creates a refresh-scoped bean, so that the bean reads a single
 * version. Unlike with a read-write lock, a waiting change blocks no creation, which another one might depend on.
 */
final class CreationGate {
    private int creations;

    /** Returns a scope whose beans are created inside this gate. */
    Scope guard(Scope scope) {
        return new GuardedScope(scope, this);
    }

    /** Runs a change as soon as no bean is being created. */
    synchronized <T> T whileIdle(Supplier<T> change) {
        try {
            while (creations > 0) {
                wait();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
        return change.get();
    }

    private synchronized void count(int difference) {
        creations += difference;
        notifyAll();
    }

    private record GuardedScope(Scope scope, CreationGate gate) implements Scope {
        @Override
        public Object get(String name, ObjectFactory<?> factory) {
            return scope.get(name, () -> {
                gate.count(1);
                try {
                    return factory.getObject();
                } finally {
                    gate.count(-1);
                }
            });
        }

        @Override
        public @Nullable Object remove(String name) {
            return scope.remove(name);
        }

        @Override
        public void registerDestructionCallback(String name, Runnable callback) {
            scope.registerDestructionCallback(name, callback);
        }

        @Override
        public @Nullable Object resolveContextualObject(String key) {
            return scope.resolveContextualObject(key);
        }

        @Override
        public @Nullable String getConversationId() {
            return scope.getConversationId();
        }
    }
}
