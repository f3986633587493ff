package io.balsa.base.json;

import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * The settings that all JSON parsers and generators share. Their exceptions are unchecked, so the code that creates one
 * must catch {@code JacksonException}. Its subclass {@code JacksonIOException} wraps a failure of the stream.
 */
public final class JsonFactories {
    private static final int DEPTH_MAX = 1_000;
    private static final int STRING_CHARS_MAX = 20_000_000;

    public static final JsonFactory DEFAULT = builder().build();

    private JsonFactories() {}

    public static JsonFactoryBuilder builder() {
        return JsonFactory.builder()
                .recyclerPool(JsonRecyclerPools.threadLocalPool()) // All threads would contend for the default pool.
                .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                .streamReadConstraints(limits().build());
    }

    /** Returns the default limits, which bound the memory that a malformed document can take. */
    public static StreamReadConstraints.Builder limits() {
        return StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).maxStringLength(STRING_CHARS_MAX);
    }
}
