/** Compares the etcd port with a real etcd. The CI step {@code etcd-comparison} runs it. */
@NullMarked
package io.balsa.port.etcd.reference;

import org.jspecify.annotations.NullMarked;
