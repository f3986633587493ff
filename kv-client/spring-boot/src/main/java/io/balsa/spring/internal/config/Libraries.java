package io.balsa.spring.internal.config;

import com.ulisesbocchio.jasyptspringboot.EncryptablePropertySource;
import com.ulisesbocchio.jasyptspringboot.EncryptablePropertySourceConverter;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;

/** The optional libraries that the application has. Code that refers to a library must not run without it. */
final class Libraries {
    static final boolean HAS_CLOUD = has("org.springframework.cloud.context.scope.refresh.RefreshScope");
    private static final boolean HAS_JASYPT = has("com.ulisesbocchio.jasyptspringboot.EncryptablePropertySource");

    private Libraries() {}

    private static boolean has(String className) {
        return ClassUtils.isPresent(className, Libraries.class.getClassLoader());
    }

    /** Adds jasypt's wrapper for {@code ENC(…)} values, which comes from a bean and not from a post-processor. */
    static PropertySource<?> wrap(ApplicationContext context, PropertySource<?> source) {
        var converter = HAS_JASYPT
                ? context.getBeanProvider(EncryptablePropertySourceConverter.class)
                        .getIfUnique()
                : null;
        return converter == null ? source : converter.makeEncryptable(source);
    }

    static PropertySource<?> unwrap(PropertySource<?> source) {
        return HAS_JASYPT && source instanceof EncryptablePropertySource<?> own ? unwrap(own.getDelegate()) : source;
    }

    /** Makes jasypt's wrapper of a view read its values again. */
    static void clearCache(PropertySource<?> source) {
        if (HAS_JASYPT
                && source instanceof EncryptablePropertySource<?> own
                && source.getName().startsWith(Slot.SCHEME)) {
            own.refresh();
        }
    }
}
