/**
 * Checks how applications with the Java client get through outages. Start with {@code OutageCheck}, which runs each
 * {@code Row} against real {@code Servers}. The clients reach them through counting {@code Proxies}.
 */
@NullMarked
package io.balsa.tools.compatibility.outages;

import org.jspecify.annotations.NullMarked;
