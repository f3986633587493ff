package io.balsa.spring.internal.config;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.core.NestedExceptionUtils;

/** A failure's type, stack trace, bean and property, without its messages, which often quote a value. */
final class RedactedException extends Exception {
    private static final long serialVersionUID = 1;
    /** Spring Cloud's message, which continues with only the property's name. */
    private static final String CANNOT_DECRYPT = "Cannot decrypt: key=";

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
            } else if (cause.getMessage() != null && cause.getMessage().startsWith(CANNOT_DECRYPT)) {
                property = " while decrypting property '" + cause.getMessage().substring(CANNOT_DECRYPT.length()) + "'";
            }
        }
        return NestedExceptionUtils.getMostSpecificCause(failure).getClass().getName() + property + bean;
    }
}
