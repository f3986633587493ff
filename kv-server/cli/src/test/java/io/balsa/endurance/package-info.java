/** The long test of storage and recovery with real servers; see {@link StorageEnduranceTest}. */
@NullMarked
package io.balsa.endurance;

import org.jspecify.annotations.NullMarked;
