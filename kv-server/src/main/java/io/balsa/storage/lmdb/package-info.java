/** Opens LMDB environments and checks their files for corruption, which LMDB itself does not detect. */
@NullMarked
package io.balsa.storage.lmdb;

import org.jspecify.annotations.NullMarked;
