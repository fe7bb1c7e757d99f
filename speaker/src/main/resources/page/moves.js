// Records the moves of addresses, and draws their timeline.

const RECENT_MILLIS = 60000;
const SAME_EVENT_MILLIS = 10000;
const MAX_MOVES = 20000;
const MAX_EVENTS = 30;
const MAX_REASONS = 2;
const MAX_MOVES_LISTED = 3;

/** The keys of the events whose whole list of moves the user has opened. */
const expanded = new Set();

/**
 * The moves of addresses between nodes. The allocator reports why an address moved, but it keeps only the
 * last move of each, and it may have died with the node. The page therefore also records each change of
 * the announcing node that it observes, and adds the reason when the allocator reports that move.
 */
class MoveLog {
  moves = [];
  latest = new Map();
  recorded = new Map();
  owners = null;

  update(view, now) {
    view.moves.filter(move => this.recorded.get(move.address) !== move.at)
      .forEach(move => this.record(move, now));
    const owners = new Map();
    for (const {address, announcers} of view.addresses) {
      const from = this.owners?.get(address);
      const to = announcers.length === 1 ? announcers[0] : from;
      owners.set(address, to);
      if (from && from !== to && this.latest.get(address)?.to !== to) {
        this.add({address, from, to, time: now, seen: now, observed: true, reason: ''});
      }
    }
    this.owners = owners;
    this.recent(now).filter(move => move.observed && hasStatus(view.nodes, move.from, 'down'))
      .forEach(move => move.reason = `${move.from} went down`);
    this.moves = this.moves.slice(-MAX_MOVES);
  }

  record({address, from, to, at, reason}, now) {
    this.recorded.set(address, at);
    const time = Date.parse(at);
    const last = this.latest.get(address);
    if (last?.observed && last.to === to) {
      Object.assign(last, {time: Math.min(time, last.time), reason, observed: false});
    } else {
      // Time the highlight of a move by the browser's clock if the move happened since the last poll,
      // because the cluster's clock may differ.
      const live = this.owners?.get(address) === from;
      this.add({address, from, to, time, reason, seen: live ? now : Math.min(time, now)});
    }
  }

  add(move) {
    this.moves.push(move);
    this.latest.set(move.address, move);
  }

  /** Returns the last move of each address that has moved in the last minute. */
  recent(now) {
    return [...this.latest.values()].filter(move => now - move.seen < RECENT_MILLIS);
  }
}

/** Groups the moves away from one node within 10 s into one event. Returns the events, the newest first. */
function events(moves) {
  const all = [];
  const open = new Map();
  for (const move of [...moves].sort((a, b) => b.time - a.time)) {
    const key = move.from;
    if (!open.has(key) || open.get(key).time - move.time > SAME_EVENT_MILLIS) {
      open.set(key, {time: move.time, from: move.from, moves: []});
      all.push(open.get(key));
    }
    open.get(key).moves.push(move);
  }
  return all;
}

function toggleEvent(key) {
  if (!expanded.delete(key)) {
    expanded.add(key);
  }
}

/** Lists the addresses of an event with their Services. A button opens the rest of a long list. */
function drawMoves(event, services) {
  const addresses = [...new Set(event.moves.map(move => move.address))];
  const key = `${event.from} ${event.moves.at(-1).time}`;
  const open = expanded.has(key);
  const button = element('button', 'more', open ? 'Show fewer' : `and ${addresses.length - MAX_MOVES_LISTED} more`);
  button.dataset.moves = key;
  button.setAttribute('aria-expanded', open);
  return [
    ...addresses.slice(0, open ? Infinity : MAX_MOVES_LISTED).map(address => element('span', '',
      element('span', 'address', address), ' ', element('small', 'quiet', firstFew(services.get(address) ?? [])))),
    addresses.length > MAX_MOVES_LISTED && button,
  ];
}

function drawEvent(event, recent, services) {
  const date = new Date(event.time);
  const today = date.toDateString() === new Date().toDateString();
  const distinct = field => [...new Set(event.moves.map(move => move[field] || 'nobody'))];
  const reasons = new Set(event.moves.map(move => move.reason || 'The allocator has not reported the reason.'));
  const targets = distinct('to');
  return element('li', event.moves.some(move => recent.has(move)) ? 'recent' : '',
    element('time', 'quiet', today ? date.toLocaleTimeString() : date.toLocaleString()),
    element('strong', '',
      ...unbroken(`${event.from} → ${targets.length > 3 ? `${targets.length} nodes` : targets.join(', ')}`)),
    ...drawMoves(event, services),
    ...[...reasons].slice(0, MAX_REASONS).map(reason => element('span', 'quiet', ...unbroken(reason))));
}

function drawTimeline(moves, recent, rows) {
  const services = new Map(rows.map(row => [row.address, row.services]));
  const all = events(moves);
  const marked = new Set(recent);
  update(document.querySelector('#moves ol'), all.slice(0, MAX_EVENTS).map(one => drawEvent(one, marked, services)));
  setText('#moves .note', all.length === 0 ? 'No moves are known.'
    : all.length > MAX_EVENTS ? 'Older moves are not shown.' : '');
}
