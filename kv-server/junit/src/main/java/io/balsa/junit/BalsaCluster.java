package io.balsa.junit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs an in-process cluster for a JUnit test class. Test methods and constructors receive it as a {@link TestCluster}
 * parameter. The cluster starts on first use and stops after the last test. After each test, all servers are running
 * again, and they and the clients are connected; stored keys are kept.
 *
 * <p>The annotation also works on a superclass, on an interface and on another annotation. {@code @Nested} classes share
 * the cluster of their enclosing class, unless they have the annotation themselves.
 *
 * <pre>{@code
 * @BalsaCluster(nodes = 3)
 * class SchedulerTest {
 *     @Test
 *     void survivesLeaderFailure(TestCluster cluster) {
 *         cluster.pause(cluster.leader());
 *         …
 *     }
 * }
 * }</pre>
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(BalsaExtension.class)
public @interface BalsaCluster {
    /** {@return the number of servers, from 1 to 9} */
    int nodes() default 3;

    /** {@return whether the servers also serve etcd's v3 API, at {@link TestCluster#etcdUrls}} */
    boolean etcd() default false;

    /**
     * Returns the minimum election timeout; the maximum is twice as long. A shorter timeout replaces a paused or
     * partitioned leader sooner, but a busy machine then causes unexpected elections. A single server ignores it.
     *
     * @return the timeout in milliseconds, from 100 to 60,000
     */
    int electionTimeoutMillis() default TestCluster.ELECTION_MILLIS_DEFAULT;
}
