package io.balsa.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@link org.springframework.scheduling.annotation.Scheduled @Scheduled} method only on the instance that leads
 * an election. The leader records each run before it starts, so a scheduled time runs at most once, and
 * {@code fixedDelay} and {@code fixedRate} keep their interval across leaders and restarts.
 *
 * <pre>
 * &#64;Scheduled(fixedDelay = 60_000)
 * &#64;LeaderOnly
 * void cleanUp() {
 *     balsa.put("cleanup/last", now(), CallOption.fence(LeaderContext.held()));
 * }
 * </pre>
 *
 * <p>If leadership is lost, the method's thread is interrupted and its open transactions roll back. On shutdown, the
 * instance resigns only after the method has ended. {@link LeaderContext} provides the fencing token.
 *
 * <p>The text attributes may also contain {@code #{...}} expressions, which are evaluated when the bean is created.
 *
 * <p>The method must return {@code void}, and must not be private, static or final, because a proxy intercepts it.
 * Otherwise, the application fails to start. As with other Spring annotations, a call through {@code this} is not
 * intercepted. For code that is not scheduled, use {@link LeaderElections#runIfLeader}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface LeaderOnly {
    /**
     * Names the election. Methods with the same election run on the same instance.
     *
     * @return the name, which may contain {@code ${...}} placeholders; the default is {@code balsa.election.name}, or
     *     else {@code spring.application.name}
     */
    String value() default "";

    /**
     * Names the job in its stored record and its metrics. A job whose name changes starts with a new record.
     *
     * @return the name, which may contain {@code ${...}} placeholders; the default is the bean's name, a dot and the
     *     method's name
     */
    String name() default "";

    /**
     * Makes the leader catch up the latest run that was missed, was interrupted, or has no recorded outcome. A run can
     * then execute more than once, so the method must be idempotent. A run that threw an exception is not repeated.
     * {@code balsa.jobs.max-attempts} limits the attempts.
     *
     * @return whether to catch up; not supported for {@code @Async} methods
     */
    boolean catchUp() default false;

    /**
     * Limits the time of a run. When it is exceeded, the instance interrupts all methods of the election and steps down.
     * If the method ignores the interrupt, another instance takes over when the TTL expires.
     *
     * @return a duration such as {@code 10m}, or {@code 0} for no limit, which may contain {@code ${...}} placeholders;
     *     the default is {@code balsa.jobs.timeout}
     */
    String timeout() default "";
}
