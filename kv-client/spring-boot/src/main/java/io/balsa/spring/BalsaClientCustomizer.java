package io.balsa.spring;

import io.balsa.client.ClientBuilder;

/**
 * Customizes the auto-configured client. Declare a bean of this type for settings that {@link BalsaProperties} does not
 * cover.
 */
@FunctionalInterface
public interface BalsaClientCustomizer {
    /**
     * Adjusts the builder before the client is created.
     *
     * @param builder the builder, with the properties already applied
     */
    void customize(ClientBuilder builder);
}
