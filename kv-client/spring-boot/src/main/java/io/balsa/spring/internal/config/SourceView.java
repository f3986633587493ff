package io.balsa.spring.internal.config;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.OriginTrackedValue;
import org.springframework.core.env.PropertySource;

/**
 * The map behind a property source whose content can be switched. The source has the type of a local file, which
 * Spring Cloud's bootstrap context and many post-processors test for. It reports its use to {@link Reads}.
 */
final class SourceView extends AbstractMap<String, Object> {
    /** An unlisted property, by which a view is recognized behind a wrapper. */
    private static final String PROBE = "balsa:view";

    private static final Pattern LIST_ELEMENT = Pattern.compile("\\[\\d+].*");

    /** Properties, and the source that defines each. */
    record Content(Set<String> names, Function<String, @Nullable PropertySource<?>> owner) {}

    private final Supplier<Content> content;

    private SourceView(Supplier<Content> content) {
        this.content = content;
    }

    static PropertySource<?> source(String name, Supplier<Content> content) {
        return new OriginTrackedMapPropertySource(name, new SourceView(content));
    }

    static boolean isUnwrapped(@Nullable PropertySource<?> source) {
        return source instanceof OriginTrackedMapPropertySource map && map.getSource() instanceof SourceView;
    }

    /** Returns whether a source passes its lookups to a view, as opposed to being a copy of one. */
    static boolean isBehind(PropertySource<?> source) {
        return source.getProperty(PROBE) != null;
    }

    /** Returns the content of a source that does not change. */
    static Content of(@Nullable PropertySource<?> source) {
        Set<String> names = Collections.unmodifiableSet(new LinkedHashSet<>(Sources.names(source)));
        return new Content(names, name -> source != null && source.containsProperty(name) ? source : null);
    }

    /** Combines sources as binding would: the first one with a list, or with any spelling of a name, defines it. */
    static Content merge(List<PropertySource<?>> sources) {
        Map<String, PropertySource<?>> ownersByRoot = new LinkedHashMap<>();
        Map<String, PropertySource<?>> owners = new LinkedHashMap<>();
        for (PropertySource<?> source : sources) {
            for (String name : Sources.names(source)) {
                String list = LIST_ELEMENT.matcher(name).replaceFirst("");
                String root = list.replace("-", "").toLowerCase(Locale.ROOT);
                if (ownersByRoot.computeIfAbsent(root, unused -> source).equals(source)) {
                    owners.put(name, source);
                }
            }
        }
        return new Content(Collections.unmodifiableSet(owners.keySet()), owners::get);
    }

    @Override
    public @Nullable Object get(@Nullable Object key) {
        return PROBE.equals(key) ? PROBE : value(content.get(), String.valueOf(key));
    }

    private static @Nullable Object value(Content content, String name) {
        Reads.requested(name);
        PropertySource<?> owner = content.owner.apply(name);
        Object value = owner == null ? null : owner.getProperty(name);
        return value == null ? null : OriginTrackedValue.of(value, OriginLookup.getOrigin(owner, name));
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        Reads.requested(String.valueOf(key));
        return content.get().owner.apply(String.valueOf(key)) != null;
    }

    /** Reads no value: Spring Boot calls this for each new binder, also for the one that sets up jasypt's decryption. */
    @Override
    public int size() {
        return content.get().names.size();
    }

    @Override
    public Set<String> keySet() {
        Reads.listed();
        return content.get().names;
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
        Reads.listed();
        Content now = content.get();
        Map<String, Object> values = new LinkedHashMap<>();
        now.names.forEach(name -> values.computeIfAbsent(name, unused -> value(now, name)));
        return Collections.unmodifiableMap(values).entrySet();
    }

    /** Omits the values, which a debug log would otherwise show. */
    @Override
    public String toString() {
        return content.get().names.toString();
    }
}
