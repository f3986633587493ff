package io.balsa.spring.internal.embedded;

import java.util.Map;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Matches if the properties enable an embedded node. If the library is missing, it throws instead of falling back to an
 * external cluster.
 */
public final class OnEmbeddedNode extends SpringBootCondition {
    private static final String PREFIX = "balsa.embedded";
    private static final String NODE_CLASS = "io.balsa.embedded.BalsaNode";

    public static boolean isEnabled(Binder binder) {
        return binder.bind(PREFIX + ".enabled", Boolean.class)
                .orElseGet(() ->
                        binder
                                .bind(PREFIX, Bindable.mapOf(String.class, String.class))
                                .orElseGet(Map::of)
                                .values()
                                .stream()
                                .anyMatch(StringUtils::hasText));
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        if (!isEnabled(Binder.get(context.getEnvironment()))) {
            return ConditionOutcome.noMatch("balsa.embedded.* is not set, or balsa.embedded.enabled is false");
        }
        if (!ClassUtils.isPresent(NODE_CLASS, context.getClassLoader())) {
            throw new IllegalStateException("balsa.embedded.* is set, but the embedded node is not on the class path."
                    + " Add the dependency io.balsa:balsa-embedded, or set balsa.embedded.enabled=false.");
        }
        return ConditionOutcome.match("balsa.embedded.* is set");
    }
}
