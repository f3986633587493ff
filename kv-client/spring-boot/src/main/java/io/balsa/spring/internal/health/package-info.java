/** The health check, and its adapters for Spring Boot 3 and 4. */
@NullMarked
package io.balsa.spring.internal.health;

import org.jspecify.annotations.NullMarked;
