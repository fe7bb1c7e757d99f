package io.herald.bootstrap.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.util.ByteString;
import java.net.ProtocolException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpHeadTest {
  /** Filters a message that arrives in pieces of this length. In the texts, ~ stands for CRLF. */
  private static String filter(String message, boolean keepsBody, int piece)
      throws ProtocolException {
    var head = new HttpHead(Set.of("Host"), keepsBody);
    var passed = new StringBuilder();
    ByteString bytes = ByteString.fromString(message.replace("~", "\r\n").replace('^', '\n'));
    for (int at = 0; at < bytes.size(); at += piece) {
      passed.append(head.add(bytes.slice(at, at + piece)).utf8String());
    }
    return passed.toString().replace("\r\n", "~");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET / HTTP/1.1~Host: a~~                      | false | GET / HTTP/1.1~Host: a~Connection: close~~",
        "GET / HTTP/1.1~Connection: x~hOST: a~Host: b~~ | false | GET / HTTP/1.1~hOST: a~Connection: close~~",
        "~GET / HTTP/1.0^no colon^^                    | false | GET / HTTP/1.0~Connection: close~~",
        "GET /a HTTP/1.1~~GET /b HTTP/1.1~~            | false | GET /a HTTP/1.1~Connection: close~~",
        "GET / HTTP/1.1~Host: a~                       | false | ''",
        "HTTP/1.1 200 OK~Server: x~~one~~two           | true  | HTTP/1.1 200 OK~Connection: close~~one~~two"
      })
  void add_passesOnOnlyWhatHeraldReads(String message, boolean keepsBody, String passed)
      throws ProtocolException {
    assertThat(filter(message, keepsBody, 1)).isEqualTo(passed);
    assertThat(filter(message, keepsBody, 1000)).isEqualTo(passed);
  }

  @Test
  void add_longLine_isRefusedOnlyIfItWouldBeKept() throws ProtocolException {
    String value = "x".repeat(HttpHead.MAX_KEPT_BYTES);

    assertThat(filter("GET / HTTP/1.1~Cookie: " + value + "~~", false, 100))
        .isEqualTo("GET / HTTP/1.1~Connection: close~~");
    assertThatThrownBy(() -> filter("GET / HTTP/1.1~Host: " + value + "~~", false, 100))
        .isInstanceOf(ProtocolException.class);
  }
}
