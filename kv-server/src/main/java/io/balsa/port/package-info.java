/**
 * The two client ports, {@code http} and {@code etcd}, which do not depend on each other. They share the rules in
 * {@code admission}, and the delivery of changes in {@code watch}.
 */
@NullMarked
package io.balsa.port;

import org.jspecify.annotations.NullMarked;
