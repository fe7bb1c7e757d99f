package io.herald.allocator;

import io.herald.actors.inbox.Inbox;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.allocator.allocation.ClaimBook;
import io.herald.allocator.allocation.ForeignBook;
import io.herald.allocator.report.Moves;
import io.herald.model.api.AddressBook;
import io.herald.model.api.KubernetesApi;
import java.util.Optional;

/**
 * Connects the claims, the moves and the foreign addresses to the stored {@link AddressBook}. The
 * allocator reads the book once it holds the Lease, when no predecessor can write any more. If that
 * fails, it allocates without the book and tries again, but writes nothing that would replace it.
 *
 * <p>An allocator that starts without the Lease reads the foreign addresses at once, because its
 * first pass would otherwise withdraw those that Services keep without permission. Not thread-safe.
 */
final class AddressBookKeeper {
  /**
   * Delivers the stored book to the allocator.
   *
   * @param book the book, which is empty if the request has failed
   * @param term the term in which the request was sent, or 0 if the Lease was not held
   */
  record Read(Optional<AddressBook> book, long term) implements AllocatorCommand {}

  private final KubernetesApi api;
  private final Inbox<AllocatorCommand> allocator;
  private final ClaimBook claims;
  private final ForeignBook foreign;
  private final Moves moves;
  private boolean reading;
  private boolean tried;
  private boolean answered;
  private Optional<AddressBook> stored = Optional.empty();

  AddressBookKeeper(
      KubernetesApi api,
      Inbox<AllocatorCommand> allocator,
      ClaimBook claims,
      ForeignBook foreign,
      Moves moves) {
    this.foreign = foreign;
    this.api = api;
    this.allocator = allocator;
    this.claims = claims;
    this.moves = moves;
  }

  /** Starts to read the book, unless it has been read or is being read. */
  void read() {
    boolean isHeld = api.lease().isHeld();
    if (stored.isEmpty() && !reading && (isHeld || !tried)) {
      reading = true;
      long term = isHeld ? api.lease().term() : 0;
      api.readAddressBook()
          .whenComplete(
              (book, failure) ->
                  allocator.post(new Read(failure == null ? book : Optional.empty(), term)));
    }
  }

  void onRead(Read read) {
    reading = false;
    tried = true;
    read.book().ifPresent(book -> foreign.adopt(book.foreign(), read.term() == 1));
    if (read.term() == 0) {
      read();
      return;
    }
    answered = true;
    stored = read.book();
    stored.ifPresent(
        book -> {
          claims.adopt(book.claims(), allocator.now());
          moves.adopt(book.moves());
        });
  }

  /** Returns whether any attempt to read the book has ended, so that passes may run. */
  boolean hasTried() {
    return tried;
  }

  /**
   * Returns whether an attempt to read the book with the Lease has ended, so that addresses may be
   * assigned.
   */
  boolean isAnswered() {
    return answered;
  }

  /** Stores the book if it has been read, and has changed since. */
  void store() {
    AddressBook book = new AddressBook(claims.claims(), moves.history(), foreign.record());
    if (stored.filter(before -> !before.equals(book)).isPresent()) {
      stored = Optional.of(book);
      api.store(book);
    }
  }
}
