/**
 * Spring Boot integration for the Balsa client. {@link io.balsa.spring.BalsaAutoConfiguration} creates the client bean
 * from {@link io.balsa.spring.BalsaProperties}. Use a {@link io.balsa.spring.BalsaClientCustomizer} for further
 * settings. {@link io.balsa.spring.LeaderOnly} limits a scheduled method to the leader, and
 * {@link io.balsa.spring.EmbeddedProperties} starts a node inside the application.
 */
@NullMarked
package io.balsa.spring;

import org.jspecify.annotations.NullMarked;
