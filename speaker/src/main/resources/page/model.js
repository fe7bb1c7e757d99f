'use strict';

// Turns the speakers' states into the lists of nodes and addresses that the page shows. It does not use the DOM.

function list(value) {
  return Array.isArray(value) ? value : [];
}

/** Returns the nodes that should have a speaker, sorted by name. */
function nodes(cluster) {
  const members = list(cluster.members);
  const failed = members.flatMap(member => list(member.state?.failedNodes));
  const cordoned = members.flatMap(member => list(member.state?.allocator?.cordoned));
  return Object.entries(cluster.statuses).map(([name, status]) => ({
    ...describeState(members.find(member => member.node === name && member.state)?.state || {}),
    name,
    status,
    silent: !['ready', 'not ready'].includes(status),
    down: status === 'down',
    cordoned: cordoned.includes(name),
    failure: failed.find(one => one.node === name && status !== 'down'),
    problems: cluster.problems.filter(one => one.subject === name),
  })).sort((a, b) => a.name.localeCompare(b.name, 'en', {numeric: true}));
}

function describeState(state) {
  return {
    version: (state.speaker && state.speaker.version) || '',
    announced: list(state.announced).map(one => one.address),
    routes: list(state.bgp && state.bgp.routes).map(one => one.prefix),
    shares: list(state.spread && state.spread.addresses),
    standsInFor: list(state.standsInFor),
    allocator: state.allocator && (state.allocator.holding || state.allocator.planning)
      ? state.allocator : null,
  };
}

function hasStatus(all, name, status) {
  return all.some(node => node.name === name && node.status === status);
}

/** Returns whether a speaker did not respond but may be running. That speaker may be the allocator. */
function anyUnknown(all) {
  return all.some(node => node.status === 'unknown');
}

/** Returns a key that sorts IPv4 addresses numerically, and before IPv6 addresses. */
function sortable(address) {
  return address.includes(':') ? `~${address}`
    : address.split('.').map(part => part.padStart(6, '0')).join('.');
}

/**
 * Returns one row for each address, sorted by address. `announcers` are the nodes that report announcing
 * it. If there are none, `presumed` is the owner in the plan if that node probably still gets the traffic,
 * and `presumption` is the text that says why.
 */
function addresses(cluster, all) {
  const rows = new Map();
  const row = address => {
    if (!rows.has(address)) {
      rows.set(address, {address, services: [], candidates: [], announcers: [], routers: [], shares: []});
    }
    return rows.get(address);
  };
  for (const one of list(cluster.plan && cluster.plan.assignments)) {
    row(one.address).services = list(one.services);
    row(one.address).candidates = list(one.candidates).map(candidate => candidate.node);
  }
  for (const node of all) {
    node.announced.forEach(address => row(address).announcers.push(node.name));
    node.routes.forEach(prefix => row(prefix.replace(/\/(32|128)$/, '')).routers.push(node.name));
  }
  for (const node of all) {
    node.shares.filter(share => share.percent > 0 || rows.has(share.address))
      .forEach(share => row(share.address).shares.push({...share, node: node.name}));
  }
  for (const one of rows.values()) {
    if (one.announcers.length === 0) {
      presumeOwner(one, all);
    }
    one.owners = one.presumed ? [one.presumed] : one.announcers;
    one.standbys = one.candidates.filter(name => !one.owners.includes(name));
    one.liveStandbys = one.standbys.filter(name => !hasStatus(all, name, 'down'));
    // Mark the address if no node announces it. A spread address without an owner or standbys in the plan
    // is not marked, because an aggregated BGP route can cover it.
    one.unserved = one.owners.length + one.routers.length === 0
      && (one.candidates.length > 0 || one.shares.length === 0);
    evenOut(one.shares);
  }
  return [...rows.values()].sort((a, b) => sortable(a.address) < sortable(b.address) ? -1 : 1);
}

function presumeOwner(row, all) {
  const owner = row.candidates[0];
  const standIns = all.filter(node => node.standsInFor.includes(owner)).map(node => node.name);
  if (hasStatus(all, owner, 'unknown')) {
    row.presumed = owner;
    row.presumption = `unknown (planned: ${owner})`;
  } else if (standIns.length > 0 && !hasStatus(all, owner, 'down')) {
    row.presumed = owner;
    row.presumption = `${owner} (standing in: ${standIns.join(', ')})`;
  }
}

/**
 * Adjusts the largest shares of a spread address by 1% each so that all add up to 100%, as `herald explain`
 * does. Each speaker rounds its own share, so three equal shares would otherwise add up to 99%.
 */
function evenOut(shares) {
  const excess = shares.reduce((sum, share) => sum + share.percent, 0) - 100;
  const largest = shares.filter(share => share.percent > 0).sort((a, b) => b.percent - a.percent);
  if (2 * Math.abs(excess) <= largest.length) {
    largest.slice(0, Math.abs(excess)).forEach(share => share.percent -= Math.sign(excess));
  }
}

/**
 * Returns what the page shows. Only the allocator knows the pools and the pending Services, so without its answer
 * `allocation` is that of the `previous` view, with its old `time`, or null if there never was one.
 */
function describeCluster(cluster, previous, now) {
  const all = nodes(cluster);
  const allocatorNode = all.filter(node => node.allocator).sort((a, b) => b.allocator.term - a.allocator.term)[0];
  const allocator = allocatorNode?.allocator;
  const answered = Array.isArray(allocator?.pools) && (allocator.configured !== false || list(allocator.problems).length > 0);
  return {
    time: now,
    nodes: all,
    allocatorNode,
    addresses: addresses(cluster, all),
    problems: cluster.problems,
    notes: list(cluster.notes),
    moves: list(allocator?.moves),
    allocation: answered
      ? {time: now, pools: allocator.pools, ranges: list(allocator.ranges), pending: list(allocator.unassigned)}
      : previous?.allocation ?? null,
  };
}
