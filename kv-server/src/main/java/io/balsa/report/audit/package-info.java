/**
 * The audit log of administrative changes and denied requests. It is a separate file because its purpose and retention
 * differ from those of the server log. It contains no values or credentials.
 */
@NullMarked
package io.balsa.report.audit;

import org.jspecify.annotations.NullMarked;
