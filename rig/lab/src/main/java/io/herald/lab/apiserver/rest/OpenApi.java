package io.herald.lab.apiserver.rest;

import com.google.protobuf.CodedOutputStream;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.ResourceType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The minimal OpenAPI v2 document that {@code kubectl} requires, which declares support for dry
 * runs. There are no schemas, so {@code kubectl explain} does not work.
 *
 * <p>The document is read as the gnostic project's protobuf messages, for which there is no Java
 * library. The numbers are the field numbers in {@code OpenAPIv2.proto}.
 */
final class OpenApi {
  private OpenApi() {}

  static byte[] of(List<ResourceType> types) {
    byte[] dryRun = join(text(2, "query"), text(4, "dryRun"), text(6, "string"));
    byte[] parameter = message(8, message(1, message(2, message(3, dryRun))));
    var paths = new ByteArrayOutputStream();
    for (var type : types) {
      var kind =
          Json.object()
              .put("group", type.group())
              .put("version", type.version())
              .put("kind", type.kind());
      byte[] about =
          message(
              13,
              text(1, "x-kubernetes-group-version-kind"),
              message(2, text(2, Json.write(kind))));
      byte[] patch = message(8, parameter, about);
      var path = "/" + type.apiVersion() + "/" + type.plural() + "/{name}";
      paths.writeBytes(message(2, text(1, path), message(2, patch)));
    }
    return join(
        text(1, "2.0"),
        message(2, text(1, "Herald lab"), text(2, "v1")),
        message(8, paths.toByteArray()));
  }

  private static byte[] text(int field, String value) {
    return message(field, value.getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] message(int field, byte[]... parts) {
    var bytes = new ByteArrayOutputStream();
    var coded = CodedOutputStream.newInstance(bytes);
    try {
      coded.writeByteArray(field, join(parts));
      coded.flush();
    } catch (IOException e) {
      // This cannot happen, because the output is written to memory.
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static byte[] join(byte[]... parts) {
    var all = new ByteArrayOutputStream();
    List.of(parts).forEach(all::writeBytes);
    return all.toByteArray();
  }
}
