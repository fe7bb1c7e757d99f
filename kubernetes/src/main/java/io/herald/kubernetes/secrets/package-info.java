/**
 * Reads BGP passwords from Secrets, and raw FRR configuration from a ConfigMap. Each object is read
 * on demand instead of being watched.
 */
@NullMarked
package io.herald.kubernetes.secrets;

import org.jspecify.annotations.NullMarked;
