package io.balsa.api.support;

import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of this server that the API reports or depends on.
 *
 * @param hasAuthSetting whether it was started with {@code --auth}
 * @param certificateExpiry when the first of its TLS certificates expires; null without TLS
 */
public record LocalSettings(
        String directoryId, boolean hasAuthSetting, Supplier<@Nullable Instant> certificateExpiry) {}
