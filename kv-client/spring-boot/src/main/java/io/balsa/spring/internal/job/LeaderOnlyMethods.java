package io.balsa.spring.internal.job;

import io.balsa.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Optional;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;

/** Finds the {@link LeaderOnly} methods of a class, and rejects those that could not be limited to the leader. */
final class LeaderOnlyMethods {
    private LeaderOnlyMethods() {}

    /**
     * Returns the annotated methods of {@code type}.
     *
     * @throws IllegalStateException if the annotation is on a method that does not support it
     */
    static Map<Method, LeaderOnly> of(Class<?> type) {
        if (!AnnotationUtils.isCandidateClass(type, LeaderOnly.class)) {
            return Map.of();
        }
        MethodIntrospector.MetadataLookup<LeaderOnly> lookup =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
        Map<Method, LeaderOnly> methods = MethodIntrospector.selectMethods(type, lookup);
        for (Map.Entry<Method, LeaderOnly> entry : methods.entrySet()) {
            Method method = entry.getKey();
            Optional<String> problem = problem(ClassUtils.getUserClass(type), method, entry.getValue());
            if (problem.isPresent()) {
                throw new IllegalStateException(
                        "@LeaderOnly method " + ClassUtils.getQualifiedMethodName(method) + " " + problem.get());
            }
        }
        return methods;
    }

    private static Optional<String> problem(Class<?> type, Method method, LeaderOnly annotation) {
        int modifiers = method.getModifiers();
        int forbidden = modifiers & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL);
        if (forbidden != 0) {
            return Optional.of("must not be " + Modifier.toString(forbidden) + ", because a proxy must override it");
        }
        if (Modifier.isFinal(type.getModifiers())) {
            return Optional.of("must not be in a final class, because a proxy must extend " + type.getName());
        }
        if (!Modifier.isPublic(modifiers)
                && !Modifier.isProtected(modifiers)
                && !method.getDeclaringClass().getPackageName().equals(type.getPackageName())) {
            return Optional.of("must be public or protected, because " + type.getName() + " is in another package");
        }
        if (method.getReturnType() != void.class) {
            return Optional.of("must return void, not " + method.getReturnType().getSimpleName()
                    + ". A skipped call has no result, and asynchronous or reactive work could outlive the leadership."
                    + " Wait for such work inside the method.");
        }
        if (!MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(Scheduled.class)) {
            return Optional.of("must also be @Scheduled. For other code, use LeaderElections.runIfLeader.");
        }
        if (annotation.catchUp()
                && (AnnotatedElementUtils.hasAnnotation(method, Async.class)
                        || AnnotatedElementUtils.hasAnnotation(type, Async.class))) {
            return Optional.of("must not be @Async with catchUp, because the end of its runs is not recorded."
                    + " To run it on other threads, use @Scheduled(scheduler = ...).");
        }
        return Optional.empty();
    }
}
