package io.balsa.spring.internal.config;

import org.springframework.util.ClassUtils;

/** The optional libraries that the application has. The classes that refer to a library cannot be loaded without it. */
final class Libraries {
    static final boolean HAS_CLOUD = has("org.springframework.cloud.context.scope.refresh.RefreshScope");
    static final boolean HAS_JASYPT = has("com.ulisesbocchio.jasyptspringboot.EncryptablePropertySourceConverter");

    private Libraries() {}

    static boolean has(String className) {
        return ClassUtils.isPresent(className, Libraries.class.getClassLoader());
    }
}
