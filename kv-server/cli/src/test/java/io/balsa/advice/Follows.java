package io.balsa.advice;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lists the commands in findings that a test follows. {@link AdviceCoverageTest} compares the lists with the sources,
 * and {@link Operator} fails a test that does not run what it lists.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Follows {
    /** One entry for each mention in the sources: the class and the command, as in {@code HealthCheck: balsa recover}. */
    String[] value();
}
