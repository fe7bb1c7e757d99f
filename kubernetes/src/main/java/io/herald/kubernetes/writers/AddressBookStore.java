package io.herald.kubernetes.writers;

import static io.herald.model.json.Json.field;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Fence;
import io.herald.kubernetes.client.FenceClosedException;
import io.herald.kubernetes.client.FencedWrites;
import io.herald.model.api.AddressBook;
import io.herald.model.json.Json;
import io.herald.runtime.threads.Threads;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link AddressBook} in a Secret, because the speakers may create those already. Only
 * the holder of the Lease writes it. Thread-safe.
 */
public final class AddressBookStore implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AddressBookStore.class);
  private static final String NAME = "herald-addresses";

  /** How long changes are collected, so that many deletions or moves cause one write. */
  private static final Duration DEBOUNCE = Duration.ofMillis(500);

  /** How long a new allocator waits for the book before it assigns addresses without it. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

  private final ApiConnection connection;
  private final FencedWrites writes;
  private final String secrets;
  private final WriterLoop loop = new WriterLoop(NAME, DEBOUNCE, this::write, this::onProblem);
  private volatile AddressBook wanted = AddressBook.EMPTY;
  private volatile AddressBook stored = AddressBook.EMPTY;
  private volatile Optional<ApiProblem> problem = Optional.empty();

  public AddressBookStore(ApiConnection connection, String namespace, Fence fence) {
    this.connection = connection;
    writes = new FencedWrites(connection, fence);
    secrets = "/api/v1/namespaces/" + namespace + "/secrets";
  }

  /** Reads the book. A missing one reads as empty, and a failed request gives no result. */
  public CompletionStage<Optional<AddressBook>> read() {
    return CompletableFuture.supplyAsync(this::ask, task -> Threads.start(NAME, task));
  }

  private Optional<AddressBook> ask() {
    try {
      stored =
          ApiProblem.ifFound(() -> connection.get(secrets + "/" + NAME, Map.of(), READ_TIMEOUT))
              .map(AddressBookStore::parse)
              .orElse(AddressBook.EMPTY);
      problem = Optional.empty();
      return Optional.of(stored);
    } catch (ApiException e) {
      onProblem(ApiProblem.of(e));
      return Optional.empty();
    }
  }

  static AddressBook parse(JsonObject secret) {
    JsonObject data = Json.child(secret, "data");
    return new AddressBook(
        AddressBookFormat.readClaims(Json.text(data, AddressBookFormat.CLAIMS)),
        AddressBookFormat.readMoves(Json.text(data, AddressBookFormat.MOVES)),
        AddressBookFormat.readForeign(Json.text(data, AddressBookFormat.FOREIGN)));
  }

  public void store(AddressBook book) {
    wanted = book;
    loop.wake();
  }

  /** Returns whether the API server has refused the last request for lack of a permission. */
  public boolean isForbidden() {
    return problem.filter(last -> last.kind() == ApiProblem.Kind.FORBIDDEN).isPresent();
  }

  private void write() throws ApiException, FenceClosedException {
    AddressBook book = wanted;
    if (book.equals(stored)) {
      return;
    }
    JsonObject data =
        Json.object(
            field(AddressBookFormat.CLAIMS, AddressBookFormat.writeClaims(book.claims())),
            field(AddressBookFormat.MOVES, AddressBookFormat.writeMoves(book.moves())));
    book.foreign()
        .ifPresent(
            foreign ->
                data.addProperty(
                    AddressBookFormat.FOREIGN, AddressBookFormat.writeForeign(foreign)));
    JsonObject secret =
        Json.object(
            field("apiVersion", "v1"),
            field("kind", "Secret"),
            field(
                "metadata",
                Json.object(
                    field("name", NAME),
                    field("labels", Json.object(field("app.kubernetes.io/name", "herald"))))),
            field("data", data));
    try {
      writes.send("PUT", secrets + "/" + NAME, secret, ApiConnection.OBJECT);
    } catch (ApiException e) {
      if (ApiProblem.of(e).kind() != ApiProblem.Kind.NOT_FOUND) {
        throw e;
      }
      writes.send("POST", secrets, secret, ApiConnection.OBJECT);
    }
    stored = book;
    problem = Optional.empty();
  }

  private void onProblem(ApiProblem next) {
    if (problem.filter(last -> last.kind() == next.kind()).isEmpty()) {
      log.atWarn()
          .addKeyValue("reason", next.message())
          .log(
              "cannot use the Secret {}; former addresses and moves are only kept in memory", NAME);
    }
    problem = Optional.of(next);
  }

  @Override
  public void close() {
    loop.close();
  }
}
