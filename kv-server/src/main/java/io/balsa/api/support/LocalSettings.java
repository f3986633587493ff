package io.balsa.api.support;

import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How this server is set up.
 *
 * @param hasAuthSetting whether it was started with {@code --auth}
 * @param certificateExpiry when the first of its TLS certificates expires; null without TLS
 */
public record LocalSettings(
        String directoryId, boolean hasAuthSetting, Supplier<@Nullable Instant> certificateExpiry) {}
