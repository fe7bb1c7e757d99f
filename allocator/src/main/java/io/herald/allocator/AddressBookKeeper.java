package io.herald.allocator;

import io.herald.actors.inbox.Inbox;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.allocator.allocation.ClaimBook;
import io.herald.allocator.report.Moves;
import io.herald.model.api.AddressBook;
import io.herald.model.api.KubernetesApi;
import java.util.Optional;

/**
 * Connects the claims and the moves to the stored {@link AddressBook}. The allocator reads the book
 * once it holds the Lease, when no predecessor can write any more. If that fails, it allocates
 * without the book and tries again, but writes nothing that would replace it. Not thread-safe.
 */
final class AddressBookKeeper {
  /** Delivers the stored book to the allocator. It is empty if the request has failed. */
  record Read(Optional<AddressBook> book) implements AllocatorCommand {}

  private final KubernetesApi api;
  private final Inbox<AllocatorCommand> allocator;
  private final ClaimBook claims;
  private final Moves moves;
  private boolean reading;
  private boolean answered;
  private Optional<AddressBook> stored = Optional.empty();

  AddressBookKeeper(
      KubernetesApi api, Inbox<AllocatorCommand> allocator, ClaimBook claims, Moves moves) {
    this.api = api;
    this.allocator = allocator;
    this.claims = claims;
    this.moves = moves;
  }

  /** Starts to read the book if the Lease is held, unless it has been read or is being read. */
  void read() {
    if (stored.isEmpty() && !reading && api.lease().isHeld()) {
      reading = true;
      api.readAddressBook()
          .whenComplete(
              (book, failure) ->
                  allocator.post(new Read(failure == null ? book : Optional.empty())));
    }
  }

  void onRead(Read read) {
    reading = false;
    answered = true;
    stored = read.book();
    stored.ifPresent(
        book -> {
          claims.adopt(book.claims(), allocator.now());
          moves.adopt(book.moves());
        });
  }

  /**
   * Returns whether the first attempt to read the book has ended, so that addresses may be
   * assigned.
   */
  boolean isAnswered() {
    return answered;
  }

  /** Stores the book if it has been read, and has changed since. */
  void store() {
    AddressBook book = new AddressBook(claims.claims(), moves.history());
    if (stored.filter(before -> !before.equals(book)).isPresent()) {
      stored = Optional.of(book);
      api.store(book);
    }
  }
}
