package io.herald.bootstrap.connections;

import akka.NotUsed;
import akka.stream.TLSProtocol.SessionBytes;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.stream.TLSProtocol.SslTlsOutbound;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.TLSPlacebo;
import akka.util.ByteString;

/** Connects Akka HTTP, whose layers exchange the messages of Akka's TLS stage, to plain bytes. */
public final class PlainText {
  /** Akka's {@link TLSPlacebo}, with the types that Java needs to put it below an HTTP layer. */
  public static final BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed>
      LAYER =
          BidiFlow.<SslTlsOutbound, SslTlsOutbound, SessionBytes, SslTlsInbound>fromFunctions(
                  outbound -> outbound, inbound -> inbound)
              .atop(TLSPlacebo.getInstance());

  private PlainText() {}
}
