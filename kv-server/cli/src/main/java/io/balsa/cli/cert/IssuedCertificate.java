package io.balsa.cli.cert;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;

/** A certificate with its key. */
record IssuedCertificate(X509Certificate certificate, PrivateKey key) {}
