/** The endpoints for backups, metrics, limits, the OpenAPI document and the dashboard. */
@NullMarked
package io.balsa.port.http.admin;

import org.jspecify.annotations.NullMarked;
