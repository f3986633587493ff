/**
 * Checks how applications with the Java client get through outages. Start with {@code OutageComparison}, which runs each
 * {@code Row} against real {@code Servers}. Each build's clients reach them through their own counting {@code Proxies}.
 */
@NullMarked
package io.balsa.tools.compatibility.outages;

import org.jspecify.annotations.NullMarked;
