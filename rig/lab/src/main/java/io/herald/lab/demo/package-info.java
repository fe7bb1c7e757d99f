/** {@code bin/demo}: a tour of Herald, with real speakers. */
@NullMarked
package io.herald.lab.demo;

import org.jspecify.annotations.NullMarked;
