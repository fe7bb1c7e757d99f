package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.kubernetes.client.openapi.ApiException;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ApiProblemTest {

  @ParameterizedTest
  @CsvSource({
    "401, FORBIDDEN, false",
    "403, FORBIDDEN, false",
    "404, NOT_FOUND, false",
    "409, CONFLICT, false",
    "410, EXPIRED, false",
    "422, REFUSED, false",
    "429, BUSY, true",
    "500, BUSY, true",
    "502, UNREACHABLE, true",
    "503, UNREACHABLE, true",
    "504, UNREACHABLE, true"
  })
  void of_everyStatus_explainsWhatToDo(int code, ApiProblem.Kind kind, boolean passing) {
    ApiProblem problem =
        ApiProblem.of(new ApiException(code, Map.of(), "{\"message\":\"because\"}"));
    assertThat(problem.kind()).isEqualTo(kind);
    assertThat(problem.isTransient()).isEqualTo(passing);
    assertThat(problem.message()).isEqualTo(code + " because");
  }

  @Test
  void of_brokenConnection_isUnreachable() {
    ApiProblem problem = ApiProblem.of(new ApiException(new ConnectException("refused")));
    assertThat(problem.kind()).isEqualTo(ApiProblem.Kind.UNREACHABLE);
    assertThat(problem.message()).isEqualTo("refused");
  }

  static Stream<Arguments> failures() {
    return Stream.of(
        arguments(
            new ConnectException("Failed to connect to /10.0.0.1:6443"),
            "failed to connect to 10.0.0.1:6443"),
        arguments(new UnknownHostException("api.lan"), "no address is known for api.lan"),
        arguments(new NoRouteToHostException("No route to host"), "there is no route to it"),
        arguments(new SocketTimeoutException("timeout"), "no answer in time"),
        arguments(
            new SSLPeerUnverifiedException("Hostname a not verified:\n  certificate: sha256/x"),
            "its certificate is for another name; set tls-server-name in the kubeconfig"),
        arguments(
            new SSLHandshakeException("x").initCause(new CertPathBuilderException()),
            "its certificate is signed by an unknown authority; set certificate-authority in the"
                + " kubeconfig"),
        arguments(
            new SSLHandshakeException("x").initCause(new CertificateExpiredException("NotAfter")),
            "its certificate has expired, or this machine's clock is ahead"),
        arguments(
            new SSLHandshakeException("PKIX path validation failed: validity check failed")
                .initCause(new CertificateNotYetValidException("NotBefore")),
            "its certificate is not valid yet: this machine's clock is behind"),
        arguments(new IOException("x", new EOFException()), "it closed the connection"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void unreachable_isDescribedWithoutJavaTerms(Throwable thrown, String words) {
    assertThat(ApiProblem.unreachable(thrown).message()).isEqualTo(words);
  }

  @Test
  void of_retryAfterHeader_isRead() {
    ApiProblem problem =
        ApiProblem.of(new ApiException(429, Map.of("retry-after", List.of("3")), "busy"));
    assertThat(problem.retryAfter()).contains(Duration.ofSeconds(3));
  }

  @Test
  void of_proxyErrorPage_isShortened() {
    String page = "<html>" + "x".repeat(5000);
    assertThat(ApiProblem.of(new ApiException(502, Map.of(), page)).message().length())
        .isLessThan(300);
  }
}
