/**
 * Turns MetalLB's v0.9 ConfigMap or the custom resources of group {@code metallb.io} into a
 * validated {@link io.herald.model.config.Configuration}. Only {@link
 * io.herald.configuration.ActiveConfiguration} keeps state from one input to the next.
 *
 * <p>The package uses these terms:
 *
 * <dl>
 *   <dt>input
 *   <dd>The ConfigMap and the custom resources as they are in the API, or in the user's files.
 *   <dt>parsed
 *   <dd>An input converted to Herald's model as far as possible, including its invalid objects.
 *   <dt>invalid
 *   <dd>An object with an error that keeps it from being applied. Either it conflicts with another
 *       object, as overlapping pools do, or it is <i>malformed</i>: one of its own fields is wrong.
 *   <dt>active
 *   <dd>The configuration that the allocator uses, and the versions of the objects that it came
 *       from. Messages and the manual say "in force".
 *   <dt>pending
 *   <dd>A change that becomes active by itself within {@code ActiveConfiguration.MAX_DEBOUNCE}.
 *   <dt>withheld
 *   <dd>A change that does not become active until the user corrects an invalid object.
 * </dl>
 */
@NullMarked
package io.herald.configuration;

import org.jspecify.annotations.NullMarked;
