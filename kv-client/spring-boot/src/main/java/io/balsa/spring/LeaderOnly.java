package io.balsa.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@link org.springframework.scheduling.annotation.Scheduled @Scheduled} method only on the instance that leads
 * an election. The other instances skip it.
 *
 * <pre>
 * &#64;Scheduled(fixedDelay = 60_000)
 * &#64;LeaderOnly
 * void cleanUp() {
 *     balsa.put("cleanup/last", now(), CallOption.fence(LeaderContext.held()));
 * }
 * </pre>
 *
 * <p>If leadership is lost, the method's thread is interrupted. On shutdown, the instance resigns only after the method
 * has ended. {@link LeaderContext} provides the fencing token.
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
}
