/**
 * {@code balsa cert}: creates a CA and certificates for a cluster. The JDK's {@code keytool} generates them in a
 * temporary key store, and {@code PemDirectory} writes them as PEM files.
 */
@NullMarked
package io.balsa.cli.cert;

import org.jspecify.annotations.NullMarked;
