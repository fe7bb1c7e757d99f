// Draws the nodes with their addresses, and the arrows of recent moves.

/** Addresses are drawn as small squares instead of labels if one node, or the cluster, exceeds these limits. */
const MAX_LABELS = 8;
const MAX_LABELS_IN_ALL = 48;
const MAX_SQUARES = 400;
const MAX_ARROWS = 6;
const FLIGHT_MILLIS = 900;

/** The node and the position at which each address was last drawn. The animation of a move starts there. */
let places = new Map();

/** Returns a button that searches for the address. */
function addressButton(row, className, ...children) {
  const button = element('button', className, ...children);
  button.dataset.address = row.address;
  button.title = [row.address, firstFew(row.services), row.presumption].filter(text => text).join('\n');
  return button;
}

function chip(row, className, ...details) {
  return addressButton(row, `chip ${className}`, element('span', 'address', row.address), ...details);
}

/**
 * Returns a small square button for an address. The Tab key skips it, because there can be thousands.
 * Keyboard users reach an address through the search field.
 */
function square(row, className) {
  const button = addressButton(row, `square ${className}`);
  button.tabIndex = -1;
  return button;
}

function group(title, rows, limit, draw) {
  return rows.length > 0 && element('div', 'group',
    element('h4', '', element('span', '', title), element('b', '', String(rows.length))),
    ...rows.slice(0, limit).map(draw),
    limit > 0 && rows.length > limit && element('span', 'quiet', `and ${rows.length - limit} more`));
}

function mainGroup(title, rows, dense, className) {
  return group(title, rows, dense ? MAX_SQUARES : MAX_LABELS, row => dense
    ? square(row, className(row))
    : chip(row, className(row), element('small', '', firstFew(row.services))));
}

function shareGroup(node, rows, limit) {
  const percent = row => row.shares.find(share => share.node === node.name)?.percent;
  const shared = rows.filter(row => percent(row) !== undefined);
  const drawn = group('Shares', shared, limit, row =>
    chip(row, 'share', element('small', '', `${percent(row)}%`), bar(percent(row), 100)));
  if (drawn && limit === 0) {
    const mean = Math.round(shared.reduce((sum, row) => sum + percent(row), 0) / shared.length);
    drawn.querySelector('h4 span').append(`, mean ${mean}%`);
    drawn.append(bar(mean, 100));
  }
  return drawn;
}

/** Draws the addresses for which a node is the first standby, or its rank if a single address is shown. */
function standbyGroup(node, rows, limit) {
  const rank = row => row.liveStandbys.indexOf(node.name) + 1;
  return rows.length === 1
    ? group('Standby for', rows.filter(rank), limit,
      row => chip(row, 'standby', element('small', '', `no. ${rank(row)}`)))
    : group('First standby for', rows.filter(row => rank(row) === 1), limit, row => chip(row, 'standby'));
}

function nodeCard(node, rows, dense, recent) {
  const troubled = node.status !== 'ready' || node.problems.length > 0;
  const arrived = new Set(recent.filter(move => move.to === node.name).map(move => move.address));
  const left = recent.filter(move => move.from === node.name).length;
  const owned = rows.filter(row => row.owners.includes(node.name));
  const routed = rows.filter(row => row.routers.includes(node.name));
  const limit = dense ? 0 : MAX_LABELS;
  const card = element('li', `node ${node.down || node.failure ? 'failed' : troubled ? 'troubled' : ''}`,
    element('div', 'head', element('h3', '', node.name), element('span', 'status', node.status)),
    element('p', 'quiet', [node.allocator && 'allocator', node.cordoned && 'cordoned', node.version]
      .filter(text => text).join(' · ')),
    node.failure && element('p', 'bad', `The node fails the ${node.failure.check} check.`),
    left > 0 && element('p', 'change', `${countAddresses(left)} moved away`),
    mainGroup(node.silent ? 'Planned owner of' : 'Announces', owned, dense,
      row => `owned ${row.presumed ? 'presumed' : arrived.has(row.address) ? 'moved' : ''}`),
    group('Advertises over BGP', routed, limit, row => chip(row, 'routed')),
    shareGroup(node, rows, limit),
    standbyGroup(node, rows, limit));
  card.dataset.node = node.name;
  return card;
}

/** Animates each address that has moved to another node from its old position to the new one. */
function animateMoves(cards, rows) {
  const origin = cards.getBoundingClientRect();
  const before = places;
  // Keep the old position of an address while no node announces it, or two nodes do.
  places = new Map(rows.filter(row => row.owners.length !== 1)
    .map(row => [row.address, before.get(row.address)]));
  const flights = [];
  for (const button of cards.querySelectorAll('.owned')) {
    const address = button.dataset.address;
    if (!places.has(address)) {
      const box = button.getBoundingClientRect();
      const place = {node: button.closest('.node').dataset.node, x: box.x - origin.x, y: box.y - origin.y};
      const old = before.get(address);
      places.set(address, place);
      if (old && old.node !== place.node) {
        flights.push([button, `translate(${old.x - place.x}px, ${old.y - place.y}px)`]);
      }
    }
  }
  if (!matchMedia('(prefers-reduced-motion: reduce)').matches) {
    flights.forEach(([button, start]) =>
      button.animate({transform: [start, 'none']}, {duration: FLIGHT_MILLIS, easing: 'ease-in-out'}));
  }
}

/** Draws recent moves as arrows above the nodes, but only if those fit in one row. Otherwise arrows would hide text. */
function drawArrows(cards, recent) {
  const layer = document.getElementById('arrows');
  const all = [...cards.children];
  const oneRow = all.every(card => card.offsetTop === all[0].offsetTop);
  layer.parentNode.classList.toggle('unused', !oneRow);
  const middles = new Map(all.map(card => [card.dataset.node, card.offsetLeft + card.offsetWidth / 2]));
  const curves = recent.filter(move => oneRow && middles.has(move.from) && middles.has(move.to)).map(move => {
    const [from, to] = [middles.get(move.from), middles.get(move.to)];
    const side = Math.sign(to - from) * 20;
    const top = Math.max(-8, 22 - Math.abs(to - from) / 25);
    return `M${from + side},42 C${from + 2 * side},${top} ${to - 3 * side},${top} ${to - side},38`;
  });
  update(layer, [...new Set(curves)].slice(-MAX_ARROWS).map(curve => {
    const path = document.createElementNS(layer.namespaceURI, 'path');
    path.setAttribute('d', curve);
    return path;
  }));
}

function drawPicture(all, rows, recent) {
  const dense = rows.length > MAX_LABELS_IN_ALL || all.some(node => rows.filter(row =>
    row.owners.includes(node.name) || row.routers.includes(node.name)).length > MAX_LABELS);
  const cards = document.getElementById('cards');
  cards.classList.toggle('dense', dense);
  update(cards, all.map(node => nodeCard(node, rows, dense, recent)));
  const unserved = rows.filter(row => row.unserved);
  update(document.getElementById('unserved'), unserved.length === 0 ? []
    : [mainGroup('Not announced', unserved, unserved.length > MAX_LABELS, () => 'lost')]);
  drawArrows(cards, recent);
  animateMoves(cards, rows);
}
