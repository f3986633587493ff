/**
 * The client's implementation. These packages are not API: the module does not export them, and they may change in any
 * release.
 *
 * <p>Each package depends only on later ones in this list: {@code call}, {@code routing}, {@code write},
 * {@code protocol}, {@code net}, {@code pem} and {@code support}.
 *
 * <p>Classes that need package-private members of the public types, and the classes built on them, are package-private
 * in {@code io.balsa.client}. There, {@code KeyCalls} and its siblings build a call, {@code Calls} starts it, and
 * {@code Invocation} retries it as {@code WriteFate} decides. {@code RenewingLease} implements leases,
 * {@code LockAcquisition} locks, and {@code WatchSession} watches.
 */
package io.balsa.client.internal;
