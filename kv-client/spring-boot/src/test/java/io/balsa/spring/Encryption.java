package io.balsa.spring;

import com.ulisesbocchio.jasyptspringboot.configuration.EnableEncryptablePropertiesConfiguration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jasypt.encryption.pbe.StandardPBEStringEncryptor;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/** The ways in which applications decrypt values. Their own "encryption" reverses the text. */
enum Encryption {
    NONE,
    CIPHER,
    JASYPT,
    /** A post-processor adds a source with the plain text. */
    OWN_SOURCE,
    /** The same, with the order that puts it directly after Spring Boot's loading of files. */
    OWN_EARLY_SOURCE,
    /** A post-processor wraps each file. */
    OWN_WRAPPER,
    /** A post-processor replaces each file with a copy. */
    OWN_COPY,
    /** A bean wraps each file. */
    OWN_BEAN;

    static final List<String> KEYS = List.of(
            "encrypt.key=example",
            "jasypt.encryptor.password=example",
            "jasypt.encryptor.algorithm=PBEWithMD5AndDES",
            "jasypt.encryptor.key-obtention-iterations=1000",
            "jasypt.encryptor.iv-generator-classname=org.jasypt.iv.NoIvGenerator");

    private static final String REVERSED = "reversed:";

    String encrypt(String text) {
        return switch (this) {
            case NONE -> text;
            case CIPHER -> "{cipher}" + new EncryptorFactory().create("example").encrypt(text);
            case JASYPT -> {
                StandardPBEStringEncryptor encryptor = new StandardPBEStringEncryptor();
                encryptor.setPassword("example");
                yield "ENC(" + encryptor.encrypt(text) + ")";
            }
            default -> REVERSED + new StringBuilder(text).reverse();
        };
    }

    /** Sets up {@link OwnPostProcessor}, and returns the classes that the application needs. */
    List<Class<?>> enable() {
        OwnPostProcessor.reset();
        if (this == OWN_EARLY_SOURCE) {
            OwnPostProcessor.order = ConfigDataEnvironmentPostProcessor.ORDER + 1;
        }
        OwnPostProcessor.action = switch (this) {
            case OWN_SOURCE, OWN_EARLY_SOURCE -> Encryption::addSource;
            case OWN_WRAPPER -> replaceFiles(Wrapper::new);
            case OWN_COPY -> replaceFiles(Encryption::copy);
            default -> OwnPostProcessor.action;
        };
        return switch (this) {
            case JASYPT -> List.of(EnableEncryptablePropertiesConfiguration.class);
            case OWN_BEAN -> List.of(WrappingBean.class);
            default -> List.of();
        };
    }

    static final class WrappingBean {
        private WrappingBean() {}

        @Bean
        static BeanFactoryPostProcessor wrapFiles(ConfigurableEnvironment environment) {
            return beans -> replaceFiles(Wrapper::new).accept(environment);
        }
    }

    private static @Nullable Object decrypt(@Nullable Object value) {
        return value instanceof String text && text.startsWith(REVERSED)
                ? new StringBuilder(text.substring(REVERSED.length())).reverse().toString()
                : value;
    }

    private static void addSource(ConfigurableEnvironment environment) {
        Map<String, Object> plain = new LinkedHashMap<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> file) {
                for (String name : file.getPropertyNames()) {
                    Object value = file.getProperty(name);
                    plain.putIfAbsent(name, String.valueOf(value));
                }
            }
        }
        plain.values().removeIf(value -> value.equals(decrypt(value)));
        plain.replaceAll((name, value) -> String.valueOf(decrypt(value)));
        if (!plain.isEmpty()) {
            environment.getPropertySources().addFirst(new MapPropertySource("plain", plain));
        }
    }

    static Consumer<ConfigurableEnvironment> replaceFiles(UnaryOperator<EnumerablePropertySource<?>> replacement) {
        return environment -> {
            for (PropertySource<?> source : environment.getPropertySources()) {
                if (source instanceof OriginTrackedMapPropertySource file) {
                    environment.getPropertySources().replace(file.getName(), replacement.apply(file));
                }
            }
        };
    }

    static EnumerablePropertySource<?> copy(EnumerablePropertySource<?> file) {
        Map<String, Object> plain = new LinkedHashMap<>();
        for (String name : file.getPropertyNames()) {
            plain.put(name, String.valueOf(decrypt(file.getProperty(name))));
        }
        return new MapPropertySource(file.getName(), plain);
    }

    private static final class Wrapper extends EnumerablePropertySource<EnumerablePropertySource<?>> {
        Wrapper(EnumerablePropertySource<?> file) {
            super(file.getName(), file);
        }

        @Override
        public String[] getPropertyNames() {
            return source.getPropertyNames();
        }

        @Override
        public @Nullable Object getProperty(String property) {
            return decrypt(source.getProperty(property));
        }
    }
}
