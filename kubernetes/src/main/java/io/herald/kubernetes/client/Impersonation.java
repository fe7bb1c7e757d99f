package io.herald.kubernetes.client;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import okhttp3.Headers;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;

/**
 * Adds Kubernetes' {@code Impersonate-*} headers to each request if the kubeconfig's user has the
 * field {@code as} or a related field such as {@code as-groups}.
 */
record Impersonation(Headers headers) implements Interceptor {

  static Optional<Impersonation> of(Map<?, ?> user) {
    Headers.Builder headers = new Headers.Builder();
    add(headers, "Impersonate-User", KubeconfigContext.text(user, "as"));
    add(headers, "Impersonate-Uid", KubeconfigContext.text(user, "as-uid"));
    KubeconfigContext.texts(user, "as-groups")
        .forEach(group -> add(headers, "Impersonate-Group", group));
    Map<?, ?> extra = KubeconfigContext.map(user, "as-user-extra");
    extra
        .keySet()
        .forEach(
            key ->
                KubeconfigContext.texts(extra, String.valueOf(key))
                    .forEach(value -> add(headers, "Impersonate-Extra-" + key, value)));
    Headers all = headers.build();
    return all.size() == 0 ? Optional.empty() : Optional.of(new Impersonation(all));
  }

  private static void add(Headers.Builder headers, String name, String value) {
    if (!value.isEmpty()) {
      headers.add(name, value);
    }
  }

  @Override
  public Response intercept(Chain chain) throws IOException {
    Request.Builder request = chain.request().newBuilder();
    for (int i = 0; i < headers.size(); i++) {
      request.addHeader(headers.name(i), headers.value(i));
    }
    return chain.proceed(request.build());
  }
}
