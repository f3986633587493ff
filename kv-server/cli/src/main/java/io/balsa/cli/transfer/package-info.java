/**
 * {@code balsa export} and {@code balsa import}.
 *
 * <p>A file is imported in three streaming phases. {@code ImportFile} parses and validates the input into a
 * temporary {@code Spool}. One {@code Pass} then compares the entries with the cluster, and a second one writes them
 * with conditional puts.
 *
 * <p>A {@code Migration} imports from a running etcd. It reads an {@code EtcdSnapshot}, derives a {@code KeyPlan}, and
 * ends with a {@code Verification}. It writes through Balsa's etcd port, because the native API accepts neither etcd's
 * lease IDs nor its largest values.
 */
@NullMarked
package io.balsa.cli.transfer;

import org.jspecify.annotations.NullMarked;
