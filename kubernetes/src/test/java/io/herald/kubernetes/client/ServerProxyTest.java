package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerProxyTest {

  @ParameterizedTest
  @CsvSource({
    "http://10.0.0.1:3128, HTTP, 10.0.0.1:3128",
    "http://proxy, HTTP, proxy:80",
    "socks5://proxy, SOCKS, proxy:1080",
    "socks5h://proxy:9999, SOCKS, proxy:9999"
  })
  void proxyUrl_ofTheKubeconfig_takesPrecedenceOverAllVariables(
      String url, String type, String address) throws IOException {
    assertThat(
            ServerProxy.to(
                "https://api.inner:6443",
                url,
                Map.of("HTTPS_PROXY", "http://other", "NO_PROXY", "*")))
        .hasValueSatisfying(
            way -> {
              assertThat(way.type().name()).isEqualTo(type);
              assertThat(way.address().getHostString() + ":" + way.address().getPort())
                  .isEqualTo(address);
            });
  }

  @ParameterizedTest
  @CsvSource({
    "https://api.inner:6443, HTTPS_PROXY, true",
    "https://api.inner:6443, https_proxy, true",
    "https://api.inner:6443, HTTP_PROXY, false",
    "http://api.inner:8080, http_proxy, true",
    "https://localhost:6443, HTTPS_PROXY, false",
    "https://127.0.0.1:6443, HTTPS_PROXY, false",
    "https://[::1]:6443, HTTPS_PROXY, false"
  })
  void variable_ofTheScheme_appliesExceptForThisMachine(
      String server, String variable, boolean counts) throws IOException {
    assertThat(ServerProxy.to(server, "", Map.of(variable, "proxy:3128")).isPresent())
        .isEqualTo(counts);
  }

  @ParameterizedTest
  @CsvSource({
    "https://api.inner:6443, *, true",
    "https://api.inner:6443, 'x, api.inner', true",
    "https://api.inner:6443, inner, true",
    "https://api.inner:6443, .inner, true",
    "https://api.inner:6443, *.inner, true",
    "https://api.inner:6443, API.INNER:6443, true",
    "https://api.inner:6443, api.inner:443, false",
    "https://api.inner:6443, ner, false",
    "https://10.1.2.3:6443, 10.1.0.0/16, true",
    "https://10.1.2.3:6443, '10.2.0.0/16,,nonsense/99', false",
    "https://10.1.2.3:6443, 10.1.2.3, true",
    "https://[fd00::1]:6443, fd00::/64, true"
  })
  void noProxy_listsTheHostsThatAreReachedDirectly(String server, String exceptions, boolean direct)
      throws IOException {
    assertThat(
            ServerProxy.to(server, "", Map.of("HTTPS_PROXY", "http://p:1", "no_proxy", exceptions))
                .isEmpty())
        .isEqualTo(direct);
  }

  @Test
  void unusableProxy_isReportedWithoutItsPassword() {
    assertThatThrownBy(() -> ServerProxy.to("https://api", "https://me:secret@proxy:1", Map.of()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("https://proxy:1", "use http://")
        .hasMessageNotContaining("secret");
  }
}
