package io.herald.model.testing;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.File;

/** The size of the largest message that Akka sends, as the speaker's configuration sets it. */
public final class FrameSize {

  private static final String KEY = "akka.remote.artery.advanced.maximum-frame-size";

  /**
   * A configuration with only that setting. It is read from the source tree, because its module is
   * built later.
   */
  public static final Config CONFIG =
      ConfigFactory.parseFile(new File("../cluster-bootstrap/src/main/resources/herald-akka.conf"))
          .withOnlyPath(KEY);

  public static final int BYTES = Math.toIntExact(CONFIG.getBytes(KEY));

  private FrameSize() {}
}
