# Texts that a v0.9 ConfigMap must not have under its key "config", one for each rule of validation. Each
# takes the place of a valid one. Tests of several modules read this file.
#
# text    what stands under the key
# field   the field that the error must name
# says    words of the error

# ---- the document
- text: 'pools: []'
  field: 'pools'
  says: 'unknown key "pools"'
- text: |
    - a
    - b
  field: ''
  says: 'is not a map'
- text: 'a: b: c'
  field: ''
  says: 'is not YAML: line 1, column 5'
- text: '[a]: b'
  field: ''
  says: 'a key that is a list or a map'
- text: '<<: 7'
  field: '<<'
  says: 'can only merge maps'
- text: "\tx: 1"
  field: ''
  says: 'is not YAML'
- text: 'a: *nowhere'
  field: ''
  says: 'is not YAML'
- text: 'x: &x [*x]'
  field: ''
  says: 'nested too deeply'

# ---- address-pools
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24]
      cidr: [x]
  field: 'address-pools[0].cidr'
  says: 'line 5'
- text: |
    address-pools:
    - {name: p, protocol: layer2, addresses: [10.0.0.0/24], arp-network: 10.0.0.0/24}
  field: 'address-pools[0].arp-network'
  says: 'unknown key "arp-network"'
- text: 'address-pools: 7'
  field: 'address-pools'
  says: 'is not a list'
- text: 'address-pools: [7]'
  field: 'address-pools[0]'
  says: 'is not a map'
- text: |
    address-pools: []
    address-pools: []
  field: 'address-pools'
  says: 'line 2: key "address-pools" appears twice'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24]
      name: q
  field: 'address-pools[0].name'
  says: 'appears twice'
- text: 'address-pools: [{protocol: layer2, addresses: [10.0.0.0/24]}]'
  field: 'address-pools[0].name'
  says: 'is missing'
- text: 'address-pools: [{name: p, addresses: [10.0.0.0/24]}]'
  field: 'address-pools[0].protocol'
  says: 'is missing'
- text: 'address-pools: [{name: p, protocol: arp, addresses: [10.0.0.0/24]}]'
  field: 'address-pools[0].protocol'
  says: 'unknown protocol "arp"'
- text: 'address-pools: [{name: p, protocol: ndp, addresses: ["fd00::/64"]}]'
  field: 'address-pools[0].protocol'
  says: 'unknown protocol "ndp"'
- text: 'address-pools: [{name: p, protocol: layer2}]'
  field: 'address-pools[0].addresses'
  says: 'is empty'
- text: 'address-pools: [{name: p, protocol: layer2, addresses: []}]'
  field: 'address-pools[0].addresses'
  says: 'is empty'
- text: 'address-pools: [{name: p, protocol: layer2, addresses: [10.0.0.300/24]}]'
  field: 'address-pools[0].addresses[0]'
  says: '10.0.0.300'
- text: 'address-pools: [{name: p, protocol: layer2, addresses: [10.0.0.1]}]'
  field: 'address-pools[0].addresses[0]'
  says: 'neither a CIDR'
- text: 'address-pools: [{name: p, protocol: layer2, addresses: [10.0.0.9-10.0.0.1]}]'
  field: 'address-pools[0].addresses[0]'
  says: 'ends before it starts'
- text: 'address-pools: [{name: p, protocol: layer2, addresses: [''10.0.0.1-fd00::1'']}]'
  field: 'address-pools[0].addresses[0]'
  says: 'mixes IPv4 and IPv6'
- text: 'address-pools: [{name: p, protocol: layer2, addresses: [{a: b}]}]'
  field: 'address-pools[0].addresses[0]'
  says: 'not a string'
- text: 'address-pools: [{name: p, protocol: layer2, addresses: [10.0.0.0/24, 10.0.0.7-10.0.0.8]}]'
  field: 'address-pools[0].addresses[1]'
  says: 'overlaps 10.0.0.0-10.0.0.255 in address-pools[0].addresses[0]'
- text: |
    address-pools:
    - {name: a, protocol: layer2, addresses: [10.0.0.0/24]}
    - {name: b, protocol: layer2, addresses: [10.0.0.128/25]}
  field: 'address-pools[1].addresses[0]'
  says: 'of pool "b" overlaps 10.0.0.0-10.0.0.255 in address-pools[0].addresses[0] (pool "a")'
- text: |
    address-pools:
    - {name: a, protocol: layer2, addresses: [10.0.0.0/24]}
    - {name: a, protocol: layer2, addresses: [10.0.1.0/24]}
  field: 'address-pools[1].name'
  says: 'two pools are called "a"'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24]
      auto-assign: maybe
  field: 'address-pools[0].auto-assign'
  says: 'not a boolean'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24]
      avoid-buggy-ips: 1
  field: 'address-pools[0].avoid-buggy-ips'
  says: 'not a boolean'
- text: 'address-pools: [{name: p, protocol: layer2, addresses: [10.0.0.0/24], bgp-advertisements: [{localpref: 1}]}]'
  field: 'address-pools[0].bgp-advertisements'
  says: 'protocol layer2'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24]
      bgp-advertisements: [{aggregation-length: 33}]
  field: 'address-pools[0].bgp-advertisements[0].aggregation-length'
  says: '33 is out of range'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24]
      bgp-advertisements: [{aggregation-length: 23}]
  field: 'address-pools[0].bgp-advertisements[0].aggregation-length'
  says: '/23 would announce more than the pool''s 10.0.0.0-10.0.0.255'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24]
      bgp-advertisements: [{communities: [nope]}]
  field: 'address-pools[0].bgp-advertisements[0].communities[0]'
  says: '"nope" is neither'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24]
      bgp-advertisements: [{localpref: -1}]
  field: 'address-pools[0].bgp-advertisements[0].localpref'
  says: 'out of range'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24, "fd00::/64"]
      bgp-advertisements: [{aggregation-length-v6: 129}]
  field: 'address-pools[0].bgp-advertisements[0].aggregation-length-v6'
  says: 'out of range'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24, "fd00::/64"]
      bgp-advertisements: [{aggregation-length-v6: 63}]
  field: 'address-pools[0].bgp-advertisements[0].aggregation-length-v6'
  says: '/63 would announce more than the pool''s fd00::-fd00::ffff:ffff:ffff:ffff'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24, "fd00::/64"]
      bgp-advertisements: [{aggregation-length: 0}]
  field: 'address-pools[0].bgp-advertisements[0].aggregation-length'
  says: 'out of range'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24, "fd00::/64"]
      bgp-advertisements: [{localpref: 4294967296}]
  field: 'address-pools[0].bgp-advertisements[0].localpref'
  says: 'out of range'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24, "fd00::/64"]
      bgp-advertisements: [{communities: ['1:65536']}]
  field: 'address-pools[0].bgp-advertisements[0].communities[0]'
  says: 'neither a community nor a name'
- text: |
    address-pools:
    - name: p
      protocol: bgp
      addresses: [10.0.0.0/24, "fd00::/64"]
      bgp-advertisements: [{peers: [a]}]
  field: 'address-pools[0].bgp-advertisements[0].peers'
  says: 'unknown key'

# ---- peers
- text: 'peers: [{peer-asn: 2, peer-address: 10.0.0.1}]'
  field: 'peers[0].my-asn'
  says: 'missing'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      peer-port: -1
  field: 'peers[0].peer-port'
  says: 'out of range'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      hold-time: 2s
  field: 'peers[0].hold-time'
  says: 'below 3 s'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      hold-time: fast
  field: 'peers[0].hold-time'
  says: 'not a duration'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      keepalive-time: 100s
  field: 'peers[0].keepalive-time'
  says: 'longer than'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      router-id: here
  field: 'peers[0].router-id'
  says: 'not an IP address'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      bfd-profile: none
  field: 'peers[0].bfd-profile'
  says: 'no profile "none"'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      node-selectors: [{match-labels: {'bad key': x}}]
  field: 'peers[0].node-selectors[0].match-labels'
  says: 'not a label key'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      node-selectors: [{match-expressions: [{key: a, operator: Is}]}]
  field: 'peers[0].node-selectors[0].match-expressions[0].operator'
  says: 'unknown operator "Is"'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      node-selectors: [{match-expressions: [{key: a, operator: In}]}]
  field: 'peers[0].node-selectors[0].match-expressions[0].values'
  says: 'is empty'
- text: 'peers: 7'
  field: 'peers'
  says: 'is not a list'
- text: 'peers: [{my-asn: 0, peer-asn: 2, peer-address: 10.0.0.1}]'
  field: 'peers[0].my-asn'
  says: 'out of range'
- text: 'peers: [{my-asn: 4294967296, peer-asn: 2, peer-address: 10.0.0.1}]'
  field: 'peers[0].my-asn'
  says: 'out of range'
- text: 'peers: [{my-asn: one, peer-asn: 2, peer-address: 10.0.0.1}]'
  field: 'peers[0].my-asn'
  says: 'not a whole number'
- text: 'peers: [{my-asn: 1, peer-address: 10.0.0.1}]'
  field: 'peers[0].peer-asn'
  says: 'is missing'
- text: 'peers: [{my-asn: 1, peer-asn: 0, peer-address: 10.0.0.1}]'
  field: 'peers[0].peer-asn'
  says: 'out of range'
- text: 'peers: [{my-asn: 1, peer-asn: 2}]'
  field: 'peers[0].peer-address'
  says: 'is missing'
- text: 'peers: [{my-asn: 1, peer-asn: 2, peer-address: router}]'
  field: 'peers[0].peer-address'
  says: '"router" is not an IP address'
- text: |
    peers:
    - {my-asn: 1, peer-asn: 2, peer-address: 10.0.0.1, source-address: 10.0.0.0/8}
  field: 'peers[0].source-address'
  says: 'not an IP address'
- text: |
    peers:
    - {my-asn: 1, peer-asn: 2, peer-address: ""}
  field: 'peers[0].peer-address'
  says: 'is missing'
- text: |
    peers:
    - {my-asn: 1, peer-asn: 2, peer-address: 10.0.0.1, peer-port: 65536}
  field: 'peers[0].peer-port'
  says: 'out of range'
- text: |
    peers:
    - {my-asn: 1, peer-asn: 2, peer-address: 10.0.0.1, hold-time: 65536s}
  field: 'peers[0].hold-time'
  says: 'more than BGP allows'
- text: |
    peers:
    - {my-asn: 1, peer-asn: 2, peer-address: 10.0.0.1, hold-time: -1s}
  field: 'peers[0].hold-time'
  says: 'not a duration'
- text: |
    peers:
    - {my-asn: 1, peer-asn: 2, peer-address: 10.0.0.1, keepalive-time: soon}
  field: 'peers[0].keepalive-time'
  says: 'not a duration'
- text: |
    peers:
    - {my-asn: 1, peer-asn: 2, peer-address: 10.0.0.1, password: [a]}
  field: 'peers[0].password'
  says: 'is not a string'
- text: |
    peers:
    - {my-asn: 1, peer-asn: 2, peer-address: 10.0.0.1, ebgp-multihop: maybe}
  field: 'peers[0].ebgp-multihop'
  says: 'not a boolean'
- text: |
    peers:
    - {my-asn: 1, peer-asn: 1, peer-address: 10.0.0.1, ebgp-multihop: true}
  field: 'peers[0].ebgp-multihop'
  says: 'another AS'
- text: |
    peers:
    - {my-asn: 1, peer-asn: 2, peer-address: 10.0.0.1, vrf: red}
  field: 'peers[0].vrf'
  says: 'unknown key "vrf"'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      node-selectors: [{matchLabels: {a: b}}]
  field: 'peers[0].node-selectors[0].matchLabels'
  says: 'unknown key'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      node-selectors: [{match-labels: {a: 'not ok'}}]
  field: 'peers[0].node-selectors[0].match-labels'
  says: 'not a label value'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      node-selectors: [{match-expressions: [{operator: Exists}]}]
  field: 'peers[0].node-selectors[0].match-expressions[0].key'
  says: 'is missing'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      node-selectors: [{match-expressions: [{key: a}]}]
  field: 'peers[0].node-selectors[0].match-expressions[0].operator'
  says: 'is missing'
- text: |
    peers:
    - my-asn: 1
      peer-asn: 2
      peer-address: 10.0.0.1
      node-selectors: [{match-expressions: [{key: a, operator: Exists, values: [b]}]}]
  field: 'peers[0].node-selectors[0].match-expressions[0].values'
  says: 'must be empty'

# ---- bgp-communities
- text: 'bgp-communities: {x: ''1:70000''}'
  field: 'bgp-communities.x'
  says: 'is not a BGP community'
- text: 'bgp-communities: [a]'
  field: 'bgp-communities'
  says: 'is not a map'

# ---- bfd-profiles
- text: 'bfd-profiles: [{name: f, receive-interval: 5}]'
  field: 'bfd-profiles[0].receive-interval'
  says: '5 is out of range'
- text: 'bfd-profiles: [{name: f, minimum-ttl: 255}]'
  field: 'bfd-profiles[0].minimum-ttl'
  says: '255'
- text: 'bfd-profiles: [{receive-interval: 50}]'
  field: 'bfd-profiles[0].name'
  says: 'is missing'
- text: 'bfd-profiles: [{name: f}, {name: f}]'
  field: 'bfd-profiles[1].name'
  says: 'two profiles are called "f"'
- text: 'bfd-profiles: [{name: f, transmit-interval: 60001}]'
  field: 'bfd-profiles[0].transmit-interval'
  says: 'out of range'
- text: 'bfd-profiles: [{name: f, echo-interval: 9}]'
  field: 'bfd-profiles[0].echo-interval'
  says: 'out of range'
- text: 'bfd-profiles: [{name: f, detect-multiplier: 1}]'
  field: 'bfd-profiles[0].detect-multiplier'
  says: 'out of range'
- text: 'bfd-profiles: [{name: f, detect-multiplier: 256}]'
  field: 'bfd-profiles[0].detect-multiplier'
  says: 'out of range'
- text: 'bfd-profiles: [{name: f, minimum-ttl: 0}]'
  field: 'bfd-profiles[0].minimum-ttl'
  says: 'out of range'
- text: 'bfd-profiles: [{name: f, echo-mode: ''on please''}]'
  field: 'bfd-profiles[0].echo-mode'
  says: 'not a boolean'
- text: 'bfd-profiles: [{name: f, passive-mode: [true]}]'
  field: 'bfd-profiles[0].passive-mode'
  says: 'not a boolean'
- text: 'bfd-profiles: [{name: f, interval: 50}]'
  field: 'bfd-profiles[0].interval'
  says: 'unknown key'
