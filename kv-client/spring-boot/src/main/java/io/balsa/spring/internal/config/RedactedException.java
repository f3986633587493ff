package io.balsa.spring.internal.config;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.core.NestedExceptionUtils;

/** A failure's type, stack trace, bean and property, without its messages, which often quote a value. */
final class RedactedException extends Exception {
    private static final long serialVersionUID = 1;

    RedactedException(Throwable failure) {
        super(describe(failure));
        setStackTrace(NestedExceptionUtils.getMostSpecificCause(failure).getStackTrace());
    }

    private static String describe(Throwable failure) {
        String bean = "";
        String property = "";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BeanCreationException creation) {
                bean = " in bean '" + creation.getBeanName() + "'";
            } else if (cause instanceof BindException binding) {
                property = " for property '" + binding.getName() + "'";
            }
        }
        return NestedExceptionUtils.getMostSpecificCause(failure).getClass().getName() + property + bean;
    }
}
