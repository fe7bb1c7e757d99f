/** The faults that a test can inject into the API server. */
@NullMarked
package io.herald.lab.apiserver.faults;

import org.jspecify.annotations.NullMarked;
