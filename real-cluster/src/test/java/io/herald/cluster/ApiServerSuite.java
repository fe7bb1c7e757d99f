package io.herald.cluster;

import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/**
 * The classes that start an API server without nodes. They use the time in which the others wait.
 */
@Suite
@SelectClasses({InstallIT.class, OlderKubernetesIT.class})
class ApiServerSuite {}
