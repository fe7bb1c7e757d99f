package io.herald.speaker.settings;

import java.util.List;

/**
 * MetalLB's environment variables that have no effect in Herald. Setting one is reported, but is
 * not an error.
 */
public final class MetalLbVariables {

  public static final List<String> WITHOUT_EFFECT =
      List.of(
          "METALLB_POD_NAME",
          "METALLB_ML_BIND_PORT",
          "METALLB_ML_LABELS",
          "METALLB_ML_NAMESPACE",
          "METALLB_ML_SECRET_KEY",
          "METALLB_ML_SECRET_KEY_PATH",
          "METALLB_BGP_TYPE",
          "METALLB_BGP_DEBOUNCE_TIMEOUT",
          "FRR_CONFIG_FILE",
          "FRR_RELOADER_PID_FILE",
          "FRR_LOGGING_LEVEL",
          "FRRK8S_NAMESPACE");

  private MetalLbVariables() {}
}
