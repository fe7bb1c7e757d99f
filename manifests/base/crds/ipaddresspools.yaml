# Rules that concern two pools (overlaps) and the ones that need IPv6 arithmetic (order and overlap of
# IPv6 ranges) are the allocator's: it reports them in events and ConfigurationState.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ipaddresspools.metallb.io
  annotations:
    # Argo CD and Flux delete what their source no longer has: never this, since pools would go with it.
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: metallb.io
  scope: Namespaced
  names:
    kind: IPAddressPool
    listKind: IPAddressPoolList
    plural: ipaddresspools
    singular: ipaddresspool
    shortNames: [ipp]
  conversion:
    strategy: None
  versions:
    - name: v1beta1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Auto Assign
          type: boolean
          jsonPath: .spec.autoAssign
        - name: Avoid Buggy IPs
          type: boolean
          jsonPath: .spec.avoidBuggyIPs
        - name: Addresses
          type: string
          jsonPath: .spec.addresses
        - name: Valid
          type: string
          jsonPath: .status.valid
        - name: DHCP Subnet
          type: string
          jsonPath: .status.network.subnet
        - name: IPv6 Prefix
          type: string
          jsonPath: .status.network.ipv6Prefix
        - name: Free IPv4
          type: integer
          priority: 10
          jsonPath: .status.availableIPv4
        - name: Free IPv6
          type: integer
          priority: 10
          jsonPath: .status.availableIPv6
      schema:
        openAPIV3Schema:
          description: A named set of addresses that Services of type LoadBalancer can get.
          type: object
          required: [spec]
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              type: object
              x-kubernetes-validations:
                - rule: has(self.addresses) || has(self.dhcp) || has(self.ipv6Prefix)
                  message: spec.addresses is required, unless the pool has spec.dhcp or spec.ipv6Prefix; for DHCP with its defaults, set spec.dhcp to {}
                - rule: "!has(self.dhcp) || !has(self.addresses) || self.addresses.all(a, a.contains(':'))"
                  message: a pool with spec.dhcp cannot list IPv4 addresses, move them to another pool
                - rule: "!has(self.ipv6Prefix) || !has(self.addresses) || self.addresses.all(a, !a.contains(':'))"
                  message: a pool with spec.ipv6Prefix cannot list IPv6 addresses, move them to another pool
              properties:
                addresses:
                  description: >-
                    CIDR prefixes (192.168.1.0/24, 2001:db8::/120) and ranges from the first to the last
                    address (192.168.1.210-192.168.1.220), IPv4 and IPv6 mixed as needed. No address may
                    belong to two entries or two pools.
                  type: array
                  minItems: 1
                  # Keeps the rules below within the API server's cost limit for CEL.
                  maxItems: 512
                  x-kubernetes-list-type: set
                  items:
                    type: string
                    minLength: 1
                    maxLength: 90
                    x-kubernetes-validations:
                      - rule: "self.matches('^(((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])/(3[0-2]|[12]?[0-9])| *((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9]) *- *((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9]) *)$') || self.matches('^((([0-9A-Fa-f]{1,4}:){7}[0-9A-Fa-f]{1,4}|[0-9A-Fa-f:]*::[0-9A-Fa-f:]*([.][0-9]{1,3}){0,3})/(12[0-8]|1[01][0-9]|[1-9]?[0-9])| *(([0-9A-Fa-f]{1,4}:){7}[0-9A-Fa-f]{1,4}|[0-9A-Fa-f:]*::[0-9A-Fa-f:]*([.][0-9]{1,3}){0,3}) *- *(([0-9A-Fa-f]{1,4}:){7}[0-9A-Fa-f]{1,4}|[0-9A-Fa-f:]*::[0-9A-Fa-f:]*([.][0-9]{1,3}){0,3}) *)$')"
                        message: an address must be a CIDR such as 192.168.1.0/24 or a range such as 192.168.1.210-192.168.1.220, both ends of one family
                      - rule: "!self.matches('^ *[0-9]{1,3}[.][0-9]{1,3}[.][0-9]{1,3}[.][0-9]{1,3} *- *[0-9]{1,3}[.][0-9]{1,3}[.][0-9]{1,3}[.][0-9]{1,3} *$') || [self.replace(' ', '').replace('-', '.').split('.')].all(o, ((int(o[0]) * 256 + int(o[1])) * 256 + int(o[2])) * 256 + int(o[3]) <= ((int(o[4]) * 256 + int(o[5])) * 256 + int(o[6])) * 256 + int(o[7]))"
                        message: a range must not end before it starts, swap its two addresses
                      - rule: "!self.matches('[0-9A-Fa-f]{5}|:::|::[^-]*::|([0-9A-Fa-f]{1,4}::?){8}')"
                        message: an IPv6 address has eight groups of one to four hexadecimal digits, of which one run of zeros may be shortened to two colons
                      - rule: "!self.matches('[.].*:|:.*[.]') || self.matches('^ *[0-9A-Fa-f:]+(:(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3})?( *- *[0-9A-Fa-f:]+(:(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])([.](25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])){3})?)? *(/[0-9]+)?$')"
                        message: an IPv6 address can end as an IPv4 address, with four numbers up to 255 after a colon
                dhcp:
                  description: Leases an IPv4 address for each Service from the network's DHCP server. An empty object uses the defaults.
                  type: object
                  properties:
                    subnet:
                      description: The network in which to ask, such as 192.168.1.0/24. The default is that of the nodes' own addresses.
                      type: string
                      pattern: '^((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])/(30|[12]?[0-9])$'
                    maxLeases:
                      description: The maximum number of leases. The default is 16.
                      type: integer
                      minimum: 1
                      maximum: 256
                    releaseAfterSeconds:
                      description: How long a lease is kept after its last Service has gone. The default is 600.
                      type: integer
                      minimum: 1
                      maximum: 604800
                    clusterID:
                      description: A name that no other cluster on this network uses. With it, a rebuilt cluster derives the same MAC addresses.
                      type: string
                ipv6Prefix:
                  description: Forms IPv6 addresses from the /64 prefix that the router advertises, and follows changes of that prefix.
                  type: object
                  required: [suffixes]
                  properties:
                    suffixes:
                      description: The last 64 bits of the addresses, as ranges such as "::1000-::1fff".
                      type: array
                      minItems: 1
                      maxItems: 32
                      items:
                        type: string
                        maxLength: 90
                        pattern: '^ *[0:][0-9A-Fa-f:]+( *- *[0:][0-9A-Fa-f:]+|/[0-9]{2,3})? *$'
                    within:
                      description: Only prefixes in this network are followed. The default is 2000::/3, the global addresses.
                      type: string
                      pattern: '^[0-9A-Fa-f:]+/(6[0-4]|[1-5]?[0-9])$'
                    interface:
                      description: The interface that receives the advertisements. The default is the one with the node's own address.
                      type: string
                      maxLength: 15
                autoAssign:
                  description: False keeps the pool for Services that ask for it or for one of its addresses.
                  type: boolean
                  default: true
                avoidBuggyIPs:
                  description: True leaves out IPv4 addresses that end in .0 or .255, which some old equipment drops.
                  type: boolean
                  default: false
                serviceAllocation:
                  description: Which Services may use the pool. Absent or empty means every Service.
                  type: object
                  properties:
                    priority:
                      description: The pool with the lowest number is used first. 0 or absent comes last.
                      type: integer
                      format: int64
                    namespaces:
                      description: Services of these namespaces, together with those of namespaceSelectors.
                      type: array
                      maxItems: 1024
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        maxLength: 63
                    namespaceSelectors:
                      description: Services of the namespaces that match any of these.
                      type: array
                      maxItems: 1024
                      x-kubernetes-list-type: set
                      items:
                        description: All of matchLabels and matchExpressions must hold. Empty matches everything.
                        type: object
                        x-kubernetes-map-type: atomic
                        properties:
                          matchLabels:
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 63
                              pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                          matchExpressions:
                            type: array
                            maxItems: 32
                            x-kubernetes-list-type: atomic
                            items:
                              type: object
                              required: [key, operator]
                              properties:
                                key:
                                  type: string
                                  minLength: 1
                                  maxLength: 317
                                  pattern: '^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$'
                                operator:
                                  type: string
                                  maxLength: 12
                                  enum: [In, NotIn, Exists, DoesNotExist]
                                values:
                                  type: array
                                  x-kubernetes-list-type: atomic
                                  items:
                                    type: string
                                    maxLength: 63
                                    pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                              x-kubernetes-validations:
                                - rule: (self.operator == 'In' || self.operator == 'NotIn') == (has(self.values) && size(self.values) > 0)
                                  message: values must be given for the operators In and NotIn, and left out for Exists and DoesNotExist
                    serviceSelectors:
                      description: Services whose labels match any of these, and whose namespace is allowed too.
                      type: array
                      maxItems: 1024
                      x-kubernetes-list-type: set
                      items:
                        description: All of matchLabels and matchExpressions must hold. Empty matches everything.
                        type: object
                        x-kubernetes-map-type: atomic
                        properties:
                          matchLabels:
                            type: object
                            additionalProperties:
                              type: string
                              maxLength: 63
                              pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                          matchExpressions:
                            type: array
                            maxItems: 32
                            x-kubernetes-list-type: atomic
                            items:
                              type: object
                              required: [key, operator]
                              properties:
                                key:
                                  type: string
                                  minLength: 1
                                  maxLength: 317
                                  pattern: '^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$'
                                operator:
                                  type: string
                                  maxLength: 12
                                  enum: [In, NotIn, Exists, DoesNotExist]
                                values:
                                  type: array
                                  x-kubernetes-list-type: atomic
                                  items:
                                    type: string
                                    maxLength: 63
                                    pattern: '^([A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?)?$'
                              x-kubernetes-validations:
                                - rule: (self.operator == 'In' || self.operator == 'NotIn') == (has(self.values) && size(self.values) > 0)
                                  message: values must be given for the operators In and NotIn, and left out for Exists and DoesNotExist
            status:
              description: Kept by Herald, corrected when edited by hand.
              type: object
              properties:
                assignedIPv4:
                  type: integer
                  format: int64
                assignedIPv6:
                  type: integer
                  format: int64
                availableIPv4:
                  type: integer
                  format: int64
                availableIPv6:
                  type: integer
                  format: int64
                network:
                  description: What the pool has got from the network. Herald reads it again after a restart of all nodes.
                  type: object
                  properties:
                    subnet:
                      description: The network in which leases are requested.
                      type: string
                    ipv6Prefix:
                      description: The current IPv6 prefix.
                      type: string
                    leases:
                      type: array
                      items:
                        type: object
                        properties:
                          service:
                            description: The Service for which the lease was requested.
                            type: string
                          mac:
                            description: The MAC address by which the DHCP server knows the lease.
                            type: string
                          address:
                            description: The leased address.
                            type: string
                          previousAddress:
                            description: The address before the last renumbering.
                            type: string
                          expires:
                            description: The time at which the lease ends unless it is renewed.
                            type: string
                          seconds:
                            description: The whole duration of the lease.
                            type: integer
                            format: int64
                          server:
                            description: The address of the DHCP server.
                            type: string
                          serverMAC:
                            description: The MAC address of the server or its relay.
                            type: string
                          node:
                            description: The node that last contacted the server.
                            type: string
                          failures:
                            description: The number of consecutive attempts that failed.
                            type: integer
                            format: int64
                          problem:
                            description: The reason why the last attempt failed.
                            type: string
                          revision:
                            description: A number that grows with each change of the lease.
                            type: integer
                            format: int64
                valid:
                  description: False while the pool has the condition Valid, which names the error. Otherwise True.
                  type: string
                  default: "True"
                conditions:
                  description: Each is there only while something is wrong, and says what. Valid is False while Herald cannot use the object as it is, WarningsAbsent while it can, but part of it has no effect.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, lastTransitionTime, reason, message]
                    properties:
                      type:
                        type: string
                      status:
                        type: string
                        enum: ["True", "False", Unknown]
                      lastTransitionTime:
                        type: string
                        format: date-time
                      reason:
                        type: string
                      message:
                        type: string
