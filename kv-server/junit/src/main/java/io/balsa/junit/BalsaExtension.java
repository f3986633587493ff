package io.balsa.junit;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** The JUnit extension that implements {@link BalsaCluster}. */
final class BalsaExtension implements ParameterResolver, AfterEachCallback {
    private static final Namespace NAMESPACE = Namespace.create(BalsaExtension.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster(context);
    }

    /**
     * Returns the cluster of the innermost annotated test class, starting it on first use. JUnit closes it after that
     * class's last test.
     */
    private static TestCluster cluster(ExtensionContext context) {
        Optional<BalsaCluster> settings = context.getElement()
                .filter(Class.class::isInstance)
                .flatMap(type -> AnnotationSupport.findAnnotation(type, BalsaCluster.class));
        if (settings.isEmpty()) {
            return cluster(context.getParent().orElseThrow());
        }
        // The key is the class, because a store also returns the values of enclosing classes.
        return context.getStore(NAMESPACE)
                .getOrComputeIfAbsent(
                        context.getRequiredTestClass(), key -> new Running(start(settings.get())), Running.class)
                .cluster();
    }

    private static TestCluster start(BalsaCluster settings) {
        Duration timeout = Duration.ofMillis(settings.electionTimeoutMillis());
        return settings.etcd()
                ? TestCluster.startWithEtcd(settings.nodes(), timeout)
                : TestCluster.start(settings.nodes(), timeout);
    }

    /**
     * Lets JUnit close the cluster. Older JUnit 5 versions close a {@code CloseableResource}, and JUnit 6 closes an
     * {@code AutoCloseable}.
     */
    @SuppressWarnings("deprecation")
    private record Running(TestCluster cluster) implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            cluster.close();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        cluster(context).heal();
    }
}
