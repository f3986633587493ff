package io.balsa.spring.internal.config;

import com.ulisesbocchio.jasyptspringboot.EncryptablePropertySource;
import com.ulisesbocchio.jasyptspringboot.EncryptablePropertySourceConverter;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.PropertySource;

/**
 * Adds and removes the wrappers that decrypt {@code ENC(…)} values. They come from a bean, not from an environment
 * post-processor. Only this class refers to the optional {@code jasypt-spring-boot}.
 */
final class Jasypt {
    private Jasypt() {}

    static PropertySource<?> wrap(ApplicationContext context, PropertySource<?> source) {
        EncryptablePropertySourceConverter converter = context.getBeanProvider(EncryptablePropertySourceConverter.class)
                .getIfUnique();
        return converter == null ? source : converter.makeEncryptable(source);
    }

    static PropertySource<?> unwrap(PropertySource<?> source) {
        return source instanceof EncryptablePropertySource<?> wrapper ? unwrap(wrapper.getDelegate()) : source;
    }
}
